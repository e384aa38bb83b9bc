using Tsdb.Import;
using Tsdb.Ingest.Writing;

namespace Tsdb.Tool.Sending;

/// <summary>One pass over a file of samples.</summary>
/// <param name="Visit">Decides the time of each row.</param>
/// <param name="Retimes">True if some rows get another time.</param>
/// <param name="Note">Receives notices for the user.</param>
internal sealed record SamplePass(RowVisitor Visit, bool Retimes, Action<string> Note);

/// <summary>Reads a file that is no table, and counts or moves its rows with equal times.</summary>
internal static class SampleFile
{
    /// <summary>Returns the chunks of the last pass.</summary>
    /// <param name="read">Reads the file from its start.</param>
    /// <param name="keepsDuplicates">True to move such rows, which takes two passes.</param>
    /// <param name="note">Receives notices for the user.</param>
    /// <param name="omitsMetadata">Returns true if moving rows has lost types and help texts.</param>
    public static async IAsyncEnumerable<TextChunk> ReadAsync(
        Func<SamplePass, IAsyncEnumerable<TextChunk>> read, bool keepsDuplicates, Action<string> note, Func<bool> omitsMetadata)
    {
        var overwrites = new OverwriteCounter();
        RowTimes? times = keepsDuplicates ? new RowTimes() : null;
        if (times is not null)
        {
            // A row may move only to a time that no later row has, so all times are read first.
            await foreach (TextChunk chunk in read(new SamplePass(times.Note, Retimes: false, _ => { })))
            {
                chunk.Dispose();
            }
        }

        await foreach (TextChunk chunk in read(new SamplePass(times is null ? overwrites.Count : times.Place, times?.HasEqualTimes == true, note)))
        {
            yield return chunk;
        }

        if ((times is null ? overwrites.Describe() : DescribeMoves(times.MovedRows, omitsMetadata())) is { } duplicates)
        {
            note(duplicates);
        }
    }

    private static string? DescribeMoves(long rows, bool omitsMetadata)
    {
        string omitted = omitsMetadata ? " The types, help texts and exemplars in those parts of the file were left out." : "";
        return rows > 0 ? $"{Counted.Rows(rows)} repeated a time, and moved to a later nanosecond.{omitted}" : null;
    }
}
