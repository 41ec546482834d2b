module paddock/tests/porcupine

// The default tests also run with the Go of Debian 12.
go 1.19

require github.com/anishathalye/porcupine v1.3.1
