/* write_opcode.h -- lists the writes of opcodes.def, for a switch that must have a case for each. */
#ifndef ZK_WIRE_WRITE_OPCODE_H
#define ZK_WIRE_WRITE_OPCODE_H

/* A switch on this type has no default, and its file makes -Wswitch an error. */
typedef enum zk_write_opcode {
#define ZK_OPCODE(...)
#define ZK_WRITE_OPCODE(op, value, ...) op##_WRITE = value,
#include "wire/opcodes.def"
} zk_write_opcode_t;

#endif
