using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.State;

/// <summary>
/// The format of a checkpoint of state records (docs/formats/state-records.md#state-records): a header, then one checksummed payload for each.
/// </summary>
/// <param name="Name">The file name in the data directory.</param>
/// <param name="Magic">The magic number.</param>
/// <param name="Kind">The one kind whose values are the payloads; null for whole records of all kinds that have no file of their own.</param>
/// <param name="TryDecode">Returns the records of a payload, which has several in files of earlier releases; null if it is invalid.</param>
internal sealed record StateFormat(string Name, ulong Magic, StateKind? Kind, Func<ReadOnlySpan<byte>, List<StateRecord>?> TryDecode)
{
    private const uint Version = 1;

    public static StateFormat General { get; } = new("STATE", 0x54415453_42445354, null, StateCodec.TryDecode); // "TSDBSTAT"

    /// <summary>Identifies the content of a file in the inventory. A torn write of an earlier release is not part of it.</summary>
    public static uint ChecksumOf(ReadOnlySpan<byte> bytes) => Castagnoli.Compute(bytes[..RecordFormat.ValidLength(bytes)]);

    public byte[] Encode(IEnumerable<StateRecord> records)
    {
        byte[][] payloads = [.. records.Select(record => Kind is null ? StateCodec.Encode([record]).Single() : record.Value!)];
        byte[] bytes = new byte[RecordFormat.HeaderBytes + payloads.Sum(payload => RecordFormat.RecordHeaderBytes + payload.Length)];
        using var file = new MemoryStream(bytes);
        file.Write(RecordFormat.EncodeHeader(Magic, Version));
        Array.ForEach(payloads, payload => file.Write(RecordFormat.EncodeRecord(payload, file.Position)));
        return bytes;
    }

    /// <summary>Decodes a file, skipping corrupt payloads, and returns the number of unreadable bytes.</summary>
    /// <exception cref="DataFolderException">The file has a newer format version.</exception>
    public int Decode(ReadOnlySpan<byte> bytes, string path, Action<List<StateRecord>> apply) => RecordFormat.ReadEach(bytes, Magic, Version, path, payload =>
    {
        List<StateRecord>? records = TryDecode(payload);
        apply(records ?? []);
        return records is not null;
    });

    /// <summary>Verifies a file. Earlier releases appended to it, so only the inventory shows whether an incomplete last payload is corruption.</summary>
    /// <exception cref="CorruptionException">The file is corrupt.</exception>
    /// <exception cref="DataFolderException">The file has a newer format version.</exception>
    public void Check(byte[] bytes, string path)
    {
        RecordFormat.Check(bytes, Magic, Version, path);
        if (Decode(bytes.AsSpan(0, RecordFormat.ValidLength(bytes)), path, _ => { }) > 0)
        {
            throw new CorruptionException(path, RecordFormat.HeaderBytes, "the checksums match, but a record after this offset is invalid");
        }
    }
}
