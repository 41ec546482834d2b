#!/usr/bin/python3
"""neighbours.py BUILD_DIR -- two installations on one machine: setup and MSI package change only their own.

No service is installed: which folder a run has changed shows in a program that was deleted before it.  test.sh calls
this after installer/win/build.sh.
"""
import shutil
import subprocess
import sys

import wine
from setups import Setups
from wine import expect, wait_for

KEY = "HKLM\\Software\\Paddock"
LIST = "HKLM\\Software\\Paddock Installations"
PROGRAMS = "HKLM\\Software\\Microsoft\\Windows\\CurrentVersion\\Uninstall\\"
PATH_KEY = "HKLM\\SYSTEM\\CurrentControlSet\\Control\\Session Manager\\Environment"


class Neighbours(Setups):
    def __init__(self, build, root, native):
        super().__init__(build, root, native)
        self.usual, self.one, self.two = self.home, self.c / "one", self.c / "two"
        self.menu = self.c / "ProgramData/Microsoft/Windows/Start Menu/Programs"

    def value(self, key, name):
        """Empty if there is none."""
        code, out = self.run("reg", "query", key, "/v", name)
        return out.split("_SZ")[1].strip() if code == 0 else ""

    def changed_by(self, run, *words):
        """The installations into which RUN(*WORDS) has put the programs."""
        programs = {home: home / "bin/zktool.exe" for home in (self.usual, self.one, self.two)}
        before = {home: program.read_bytes() for home, program in programs.items() if program.exists()}
        for home in before:
            programs[home].unlink()
        run(*words)
        changed = [home for home, program in programs.items() if program.exists()]
        for home in before:
            programs[home].write_bytes(before[home])
        return changed

    def repair(self):
        self.msiexec("/i", self.package, "REINSTALL=ALL", "REINSTALLMODE=amus")

    def give_data(self, home):
        (home / "data/version-2").mkdir(parents=True)
        (home / "data/version-2/log.1").write_text("precious")

    def remove(self, home, *properties):
        """Runs the uninstaller in place, so that it has ended afterwards."""
        self.home = home
        code, out = self.run(home / "uninstall.exe", "/S", *properties, "_?=" + self.windows_home())
        expect(code == 0, f"uninstall ended with {code}: {out}")
        (home / "uninstall.exe").unlink(missing_ok=True)

    # ----

    def check_the_package_leaves_an_installation_of_the_setup_alone(self):
        self.install("/SERVICE=none", "/DATA=data", "/PATH=1", "/D=C:\\two")
        self.give_data(self.two)
        changed = self.changed_by(self.msiexec, "/i", self.package, "SERVICE=none", "DATA=data")
        expect(changed == [self.usual], f"changed: {changed}")

    def check_each_upgrades_and_repairs_its_own_folder(self):
        for home, run, *words in ((self.two, self.install), (self.usual, self.repair)):
            changed = self.changed_by(run, *words)
            expect(changed == [home], f"{words} changed {changed}")

    def check_removing_the_package_leaves_all_of_the_other(self):
        self.give_data(self.usual)
        before = self.files(self.two, self.menu / "Paddock")
        self.msiexec("/x", self.package, "PURGE=1")
        wait_for(lambda: not self.usual.exists(), lambda: f"left: {self.files(self.usual)}")
        expect(self.files(self.two, self.menu / "Paddock") == before, "files of the other were changed")
        expect(self.value(PROGRAMS + "Paddock", "InstallLocation") == "C:\\two", "the other is not among the programs")
        expect("C:\\two\\bin" in self.value(PATH_KEY, "Path"), "the other is not in the PATH")

    def check_the_data_directory_of_another_installation_is_refused(self):
        self.install("/SERVICE=none", "/DATA=C:\\two\\data", "/D=C:\\one", code=2)
        expect("installation in C:\\two" in self.told() and not self.one.exists(), self.told())

    def check_a_second_setup_has_its_own_entries_and_purges_no_shared_data(self):
        self.install("/SERVICE=none", "/DATA=data", "/D=C:\\one")
        expect(self.value(PROGRAMS + "Paddock 2", "InstallLocation") == "C:\\one", "it is not among the programs")
        shutil.copy(self.two / "conf/zoo.cfg", self.one / "conf")
        before = self.files(self.two, self.menu / "Paddock")
        self.remove(self.one, "/PURGE=1")
        expect(self.files(self.two, self.menu / "Paddock") == before, "files of the other were changed")
        expect(not (self.menu / "Paddock 2").exists() and not self.value(PROGRAMS + "Paddock 2", "InstallLocation"), "it is left")
        shutil.rmtree(self.one)

    def check_the_folder_of_a_package_without_a_list_is_found(self):
        self.msiexec("/i", self.package, "SERVICE=none", "DATA=data", "INSTALLDIR=C:\\one")
        self.run("reg", "delete", LIST, "/f")  # what the setups of 35c3186 leave
        self.run("reg", "add", KEY, "/v", "InPath", "/t", "REG_DWORD", "/d", "1", "/f")
        changed = self.changed_by(self.repair)
        expect(changed == [self.one], f"changed: {changed}")

    def check_a_new_version_of_the_package_upgrades_that_folder(self):
        self.package = self.root / "newer.msi"
        subprocess.run([wine.HERE.parents[1] / "installer/win/msi.sh", self.setup, "99.0.0", self.package], check=True)
        changed = self.changed_by(self.msiexec, "/i", self.package, "SERVICE=none")
        expect(changed == [self.one], f"changed: {changed}")

    def check_a_package_whose_installation_is_gone_removes_no_other(self):
        self.remove(self.one, "/PURGE=1")
        before = self.files(self.two)
        self.msiexec("/x", self.package, "PURGE=1")
        expect(self.files(self.two) == before, "files of the other were changed")

    def check_nothing_is_left_after_the_last(self):
        self.remove(self.two, "/PURGE=1")
        for key in (KEY, LIST, PROGRAMS + "Paddock"):
            code, out = self.run("reg", "query", key, "/s")
            expect(code != 0, f"left: {out}")
        expect(not list(self.menu.glob("Paddock*")) and "two" not in self.value(PATH_KEY, "Path"), "shortcuts or PATH are left")


if __name__ == "__main__":
    sys.exit(wine.main(Neighbours))
