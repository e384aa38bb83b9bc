namespace Tsdb.Import.Columnar.Decoding;

// The enums of parquet.thrift, under the names that the specification uses, since messages quote them.
internal enum StoredType
{
    BOOLEAN, INT32, INT64, INT96, FLOAT, DOUBLE, BYTE_ARRAY, FIXED_LEN_BYTE_ARRAY,
}

internal enum ConvertedType
{
    UTF8, MAP, MAP_KEY_VALUE, LIST, ENUM, DECIMAL, DATE, TIME_MILLIS, TIME_MICROS, TIMESTAMP_MILLIS, TIMESTAMP_MICROS,
    UINT_8, UINT_16, UINT_32, UINT_64, INT_8, INT_16, INT_32, INT_64, JSON,
}

internal enum FieldRepetitionType
{
    REQUIRED, OPTIONAL, REPEATED,
}

internal enum PageEncoding
{
    PLAIN, PLAIN_DICTIONARY = 2, RLE, BIT_PACKED, DELTA_BINARY_PACKED, DELTA_LENGTH_BYTE_ARRAY, DELTA_BYTE_ARRAY, RLE_DICTIONARY, BYTE_STREAM_SPLIT,
}

internal enum CompressionCodec
{
    UNCOMPRESSED, SNAPPY, GZIP, LZO, BROTLI, LZ4, ZSTD, LZ4_RAW,
}

internal enum PageType
{
    DATA_PAGE, INDEX_PAGE, DICTIONARY_PAGE, DATA_PAGE_V2,
}
