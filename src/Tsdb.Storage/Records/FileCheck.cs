using Tsdb.Model.Errors;
using Tsdb.Model.Files;

namespace Tsdb.Storage.Records;

/// <summary>What a file is known to have held durably. It is stored in a <see cref="CheckFile"/>.</summary>
/// <param name="Id">Identifies the content: a checksum, or the number of a WAL segment.</param>
/// <param name="LengthBytes">The durable length.</param>
internal readonly record struct FileCheck(long Id, long LengthBytes)
{
    /// <summary>The check of a file that is replaced as a whole.</summary>
    public static FileCheck OfContent(ReadOnlySpan<byte> bytes) => new(Castagnoli.Compute(bytes), bytes.Length);

    /// <summary>The id of a record log: the checksum of its first record, or 0 if it has none.</summary>
    public static long IdOfLog(ReadOnlySpan<byte> bytes) =>
        RecordFormat.TryGetPayload(bytes, RecordFormat.HeaderBytes, out ReadOnlySpan<byte> first) ? Castagnoli.Compute(first) : 0;

    /// <summary>Checks that a record log has all its durable records. Another first record means that an earlier release rewrote the log.</summary>
    /// <exception cref="CorruptionException">Records are missing.</exception>
    public void RequireInLog(ReadOnlySpan<byte> bytes, string path)
    {
        int endBytes = RecordFormat.ValidLength(bytes);
        if (endBytes < LengthBytes && IdOfLog(bytes) is var id && (id == Id || id == 0))
        {
            throw new CorruptionException(path, endBytes, $"the file is truncated or its end is invalid: {LengthBytes} bytes were written");
        }
    }
}
