/* plat_zone.h -- defines how plat_local_time reports an unknown time zone. */
#ifndef ZK_BASE_PLAT_ZONE_H
#define ZK_BASE_PLAT_ZONE_H

/* The zone of a time that is UTC only because the system does not know the zone in TZ.  RFC 3339 uses -00:00 for an
 * unknown local offset.  Windows never reports it: it falls back to the system's zone. */
#define PLAT_ZONE_UNKNOWN "GMT-00:00"

#endif
