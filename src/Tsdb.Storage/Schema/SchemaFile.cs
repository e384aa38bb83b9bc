using Tsdb.Model.Errors;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Schema;

/// <summary>Encodes the on-disk SCHEMA file: a header, then records of edits (<see cref="SchemaCodec"/>). Specification: docs/formats.md#schema.</summary>
internal static class SchemaFile
{
    /// <summary>The file name in the data directory.</summary>
    public const string Name = "SCHEMA";

    private const ulong Magic = 0x4D484353_42445354; // "TSDBSCHM"
    private const uint Version = 1;
    private const int RewrittenRecordBytes = 1 << 10; // small, because corruption loses a whole record
    private const int AppendedRecordBytes = 1 << 20; // large, so that a crash keeps all edits of a statement or none

    public static byte[] Encode(IEnumerable<SchemaEdit> edits)
    {
        byte[] records = EncodeRecords(edits, RecordFormat.HeaderBytes, RewrittenRecordBytes);
        return [.. RecordFormat.EncodeHeader(Magic, Version), .. records, .. EncodeEndMark(RecordFormat.HeaderBytes + records.Length)];
    }

    /// <summary>Encodes a record without edits. It keeps corruption of the record before it from being taken for a torn write.</summary>
    public static byte[] EncodeEndMark(long offsetBytes) => RecordFormat.EncodeRecord([0], offsetBytes);

    public static bool HasEndMark(ReadOnlySpan<byte> bytes) => bytes.EndsWith(EncodeEndMark(bytes.Length - RecordFormat.RecordHeaderBytes - 1));

    /// <summary>Encodes edits as records that start at the given file offset.</summary>
    public static byte[] EncodeRecords(IEnumerable<SchemaEdit> edits, long offsetBytes, int fullBytes = AppendedRecordBytes)
    {
        using var records = new MemoryStream();
        foreach (byte[] payload in SchemaCodec.Encode(edits, fullBytes))
        {
            records.Write(RecordFormat.EncodeRecord(payload, offsetBytes + records.Length));
        }

        return records.ToArray();
    }

    /// <summary>Decodes the edits in a file, skipping corrupt records.</summary>
    /// <param name="bytes">The whole file.</param>
    /// <param name="path">The file, for messages.</param>
    /// <param name="apply">Receives the edits in order.</param>
    /// <returns>The number of unreadable bytes; 0 if the file is intact.</returns>
    /// <exception cref="DataFolderException">The file has a newer format version.</exception>
    public static int Decode(ReadOnlySpan<byte> bytes, string path, Action<SchemaEdit> apply) => RecordFormat.ReadEach(bytes, Magic, Version, path, payload =>
    {
        List<SchemaEdit>? edits = payload is [0] ? [] : SchemaCodec.Decode(payload);
        edits?.ForEach(apply);
        return edits is not null;
    });

    /// <summary>Returns the first corruption of a file, or null. An incomplete last record is none, since the file may still be growing.</summary>
    /// <exception cref="DataFolderException">The file has a newer format version.</exception>
    public static CorruptionException? FindCorruption(ReadOnlySpan<byte> bytes, string path)
    {
        try
        {
            RecordFormat.Check(bytes, Magic, Version, path);
        }
        catch (CorruptionException corruption)
        {
            return corruption;
        }

        return Decode(bytes[..RecordFormat.ValidLength(bytes)], path, _ => { }) == 0
            ? null
            : new CorruptionException(path, RecordFormat.HeaderBytes, "the checksums match, but a record after this offset holds invalid edits");
    }
}
