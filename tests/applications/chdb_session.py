"""chdb_session.py LIBRARY CONFIG FOLDER -- runs ClickHouse as a library: reads a query from each line, and prints its
result or its error as a line of JSON. A process can open the library only once."""

import ctypes
import json
import sys


def declared(library):
    pointer, text, size = ctypes.c_void_p, ctypes.c_char_p, ctypes.c_size_t
    for name, result, *arguments in (
            ('connect', ctypes.POINTER(pointer), ctypes.c_int, ctypes.POINTER(text)),
            ('query', pointer, pointer, text, text), ('result_error', text, pointer),
            ('result_buffer', pointer, pointer), ('result_length', size, pointer),
            ('close_conn', None, ctypes.POINTER(pointer))):
        function = getattr(library, 'chdb_' + name)
        function.restype, function.argtypes = result, arguments
    return library


def main(library, config, folder):
    chdb = declared(ctypes.CDLL(library))
    words = [word.encode() for word in ('clickhouse', '--config-file=' + config, '--path=' + folder)]
    connection = chdb.chdb_connect(len(words), (ctypes.c_char_p * len(words))(*words))
    for line in sys.stdin:
        result = chdb.chdb_query(connection[0], json.loads(line).encode(), b'TSV')
        error = chdb.chdb_result_error(result)
        rows = b'' if error else ctypes.string_at(chdb.chdb_result_buffer(result), chdb.chdb_result_length(result))
        print(json.dumps({'error': (error or b'').decode(), 'rows': rows.decode()}), flush=True)
    chdb.chdb_close_conn(connection)


if __name__ == '__main__':
    main(*sys.argv[1:])
