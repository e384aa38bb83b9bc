using System.Globalization;
using Tsdb.Model.Files;

namespace Tsdb.Tool.PrometheusData;

/// <summary>Reads the data not yet in blocks: the WAL and its checkpoint, the out-of-order log (WBL), and the head chunks. Stateless.</summary>
internal static class HeadReader
{
    private const string CheckpointPrefix = "checkpoint.";

    /// <summary>Reads the head of a data directory.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="directory">The Prometheus data directory.</param>
    /// <param name="earliestMs">In-order samples before this time are read only from blocks.</param>
    /// <param name="damages">Collects corruption.</param>
    /// <param name="cancellationToken">Cancels reading.</param>
    public static HeadSamples Read(IFileSystem files, string directory, long earliestMs, DamageLog damages, CancellationToken cancellationToken)
    {
        var head = new HeadSamples(earliestMs);
        using var segments = new PrometheusLogReader(files, damages);
        var records = new LogRecords(head);
        ReadLog(files, Path.Combine(directory, "wal"), segments, records, isOutOfOrder: false, damages, cancellationToken);
        ReadLog(files, Path.Combine(directory, "wbl"), segments, records, isOutOfOrder: true, damages, cancellationToken);
        string chunks = Path.Combine(directory, "chunks_head");
        foreach (string name in Numbered(files, chunks))
        {
            cancellationToken.ThrowIfCancellationRequested();
            HeadChunkFile.Read(files, Path.Combine(chunks, name), head, damages);
        }

        head.Complete();
        return head;
    }

    private static void ReadLog(
        IFileSystem files,
        string directory,
        PrometheusLogReader segments,
        LogRecords records,
        bool isOutOfOrder,
        DamageLog damages,
        CancellationToken cancellationToken)
    {
        List<string> paths = [];
        long checkpointed = -1;
        if (NewestCheckpoint(files, directory) is { } checkpoint)
        {
            checkpointed = long.Parse(checkpoint.AsSpan(CheckpointPrefix.Length), CultureInfo.InvariantCulture);
            string path = Path.Combine(directory, checkpoint);
            paths.AddRange(Numbered(files, path).Select(name => Path.Combine(path, name)));
        }

        long previous = checkpointed;
        foreach (string name in Numbered(files, directory))
        {
            long number = long.Parse(name, CultureInfo.InvariantCulture);
            if (number > checkpointed)
            {
                if (previous >= 0 && number > previous + 1)
                {
                    damages.Add(Path.Combine(directory, name), 0, $"the preceding {number - previous - 1} WAL segments are missing");
                }

                paths.Add(Path.Combine(directory, name));
                previous = number;
            }
        }

        for (int i = 0; i < paths.Count; i++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            string path = paths[i];
            segments.Read(path, isLast: i == paths.Count - 1, (record, offset) =>
            {
                if (records.Take(record, isOutOfOrder, path, offset) is { } fault)
                {
                    damages.Add(path, offset, fault + "; skipping the rest of the record");
                }
            });
        }
    }

    private static string? NewestCheckpoint(IFileSystem files, string directory) =>
        files.DirectoryExists(directory)
            ? files.List(directory).LastOrDefault(name =>
                name.StartsWith(CheckpointPrefix, StringComparison.Ordinal) && IsNumber(name.AsSpan(CheckpointPrefix.Length)))
            : null;

    private static IEnumerable<string> Numbered(IFileSystem files, string directory) =>
        files.DirectoryExists(directory) ? files.List(directory).Where(name => IsNumber(name)) : [];

    private static bool IsNumber(ReadOnlySpan<char> name) => name.Length is > 0 and < 19 && !name.ContainsAnyExceptInRange('0', '9');
}
