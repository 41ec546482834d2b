"""Checks this tree against the interfaces of each release; see README.md."""

import pytest

from harness import options
from harness.processes import run
from harness.waiting import wait_for_value
from promises import answers, commands, configuration, library
from promises.tables import RELEASES, table


@pytest.mark.parametrize('style', library.STYLES)
@pytest.mark.parametrize('release', RELEASES)
def test_a_program_for_the_library_compiles_links_and_finds_its_values(build, release, style):
    source = library.checking_source(table(release, 'library'), style)
    run(library.build(source, options.ROOT + library.INCLUDE, build.lib, style))


@pytest.mark.parametrize('release', RELEASES)
def test_each_key_takes_its_values_and_has_its_default(release):
    assert configuration.differences(table(release, 'configuration').read_text(), options.ROOT) == {}


@pytest.mark.parametrize('release', RELEASES)
def test_each_command_line_has_its_exit_code(build, release):
    promised = table(release, 'commands').read_text()
    assert commands.record(promised, build).splitlines() == promised.splitlines()


@pytest.mark.parametrize('release', [release for release in RELEASES if table(release, 'answers').exists()])
def test_each_answer_has_its_names(build, release):
    roles = answers.start_servers(build)
    for line, names in answers.parse(table(release, 'answers').read_text()):
        role, request = line.split(None, 1)
        if request.startswith(('POST', 'PUT', 'DELETE')):
            assert names <= roles[role].ask(request), line
        else:  # a server learns some things in the background
            wait_for_value(lambda: names - roles[role].ask(request), set(), 'what the answer to "%s" lacks' % line)
