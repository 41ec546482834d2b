#!/bin/sh
# maintainer.sh -- prints the maintainer for package metadata: PADDOCK_MAINTAINER, or a placeholder.
printf '%s\n' "${PADDOCK_MAINTAINER:-Placeholder Maintainer <placeholder@example.invalid>}"
