/* plat_folder.h -- gives a new folder the rights of the one that it replaces; see plat.h for the rules. */
#ifndef ZK_BASE_PLAT_FOLDER_H
#define ZK_BASE_PLAT_FOLDER_H

/* Give the new, empty folder PATH the mode of the folder OLD, and its owner and group as far as this user may.  On
 * Windows: the rights that OLD has of its own.  Nothing changes if OLD is no folder. */
void plat_folder_take_rights(const char *path, const char *old);

#endif
