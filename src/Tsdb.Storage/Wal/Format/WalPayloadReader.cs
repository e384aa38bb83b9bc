using Tsdb.Codecs.Compression;

namespace Tsdb.Storage.Wal.Format;

/// <summary>Decompresses record payloads into a reusable buffer. Not thread-safe.</summary>
internal sealed class WalPayloadReader
{
    private byte[] _raw = [];

    /// <summary>Gets the payload of an intact record, valid until the next call. Returns false if it does not match its header.</summary>
    /// <param name="header">The record's header, with valid lengths and known flags.</param>
    /// <param name="record">The whole record.</param>
    /// <param name="payload">The payload, in <paramref name="record"/> or in memory of this reader.</param>
    public bool TryRead(in WalRecordHeader header, ReadOnlySpan<byte> record, out ReadOnlySpan<byte> payload)
    {
        ReadOnlySpan<byte> stored = record[WalFormat.RecordHeaderBytes..];
        payload = stored;
        if ((header.Flags & WalRecordFlags.Lz4) == 0)
        {
            return header.RawLengthBytes == stored.Length;
        }

        if (header.RawLengthBytes > _raw.Length)
        {
            _raw = new byte[header.RawLengthBytes];
        }

        Span<byte> raw = _raw.AsSpan(0, header.RawLengthBytes);
        payload = raw;
        return Lz4Block.TryDecompress(stored, raw);
    }
}
