/* records.c -- checks the records of a log that is read in pieces, and finds where they end.
 *
 * store/txnlog_read.h reads single records and decodes them.  Here it is enough that checksums are right, and the bytes
 * are in the processor's cache, because they are packed next. */
#include "archive/records.h"

#include <string.h>

#include "base/bytes.h"
#include "checksum/checksum.h"
#include "store/txnlog_read.h"

enum { RECORD_HEADER_BYTES = 12 };

zk_records_t zk_records_begin(void)
{
    return (zk_records_t){.part = ZK_RECORDS_FILE_HEADER, .first_zxid = -1, .last_zxid = -1};
}

/* Nothing is known of the bytes that follow. */
static void give_up(zk_records_t *records, bool is_damaged)
{
    records->part = ZK_RECORDS_UNKNOWN;
    records->is_damaged = is_damaged;
}

static void begin_record(zk_records_t *records, const uint8_t *header)
{
    int32_t length = (int32_t)zk_get_u32(header + 8);

    records->checksum = zk_get_u64(header);
    records->sum = 1;
    records->left = length;
    records->has = 0;
    records->part = ZK_RECORDS_PAYLOAD;
    if (length == 0)
        records->part = ZK_RECORDS_PADDING;
    else if (length < ZK_TXN_HEADER_BYTES)
        give_up(records, false);
}

static void end_record(zk_records_t *records, uint8_t end_byte)
{
    int64_t zxid = (int64_t)zk_get_u64(records->zxid + sizeof(records->zxid) - 8);

    if (end_byte != ZK_TXNLOG_END_BYTE) {
        give_up(records, false);
        return;
    }
    if (records->checksum != records->sum) {
        give_up(records, true);
        return;
    }
    if (records->first_zxid < 0)
        records->first_zxid = zxid;
    if (zxid > records->last_zxid) /* a Java server may log records again */
        records->last_zxid = zxid;
    records->part = ZK_RECORDS_HEADER;
}

/* Returns how many of the SIZE bytes at DATA are the payload's, or its end byte. */
static size_t look_at_payload(zk_records_t *records, const uint8_t *data, size_t size)
{
    size_t part = records->left < (int64_t)size ? (size_t)records->left : size;

    if (part == 0) {
        end_record(records, data[0]);
        return 1;
    }
    if (records->has < (int64_t)sizeof(records->zxid)) {
        size_t room = sizeof(records->zxid) - (size_t)records->has;

        memcpy(records->zxid + records->has, data, part < room ? part : room);
    }
    records->sum = zk_adler32(records->sum, data, part);
    records->has += (int64_t)part;
    records->left -= (int64_t)part;
    return part;
}

size_t zk_records_look(zk_records_t *records, const uint8_t *data, size_t size, bool is_last)
{
    size_t at = 0;

    while (at < size) {
        size_t left = size - at;

        switch (records->part) {
        case ZK_RECORDS_FILE_HEADER:
            if (left < ZK_TXNLOG_HEADER_BYTES && !is_last)
                return at;
            if (left < ZK_TXNLOG_HEADER_BYTES || zk_get_u32(data) != ZK_TXNLOG_MAGIC) {
                give_up(records, true);
                return size;
            }
            records->part = ZK_RECORDS_HEADER;
            at += ZK_TXNLOG_HEADER_BYTES;
            break;
        case ZK_RECORDS_HEADER:
            if (left < RECORD_HEADER_BYTES)
                return at;
            begin_record(records, data + at);
            if (records->part == ZK_RECORDS_PAYLOAD)
                at += RECORD_HEADER_BYTES;
            break;
        case ZK_RECORDS_PAYLOAD:
            at += look_at_payload(records, data + at, left);
            break;
        case ZK_RECORDS_PADDING:
            return at;
        case ZK_RECORDS_UNKNOWN:
            return size;
        }
    }
    return at;
}
