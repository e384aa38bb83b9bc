using System.Collections.Concurrent;
using Spectre.Console;
using Tsdb.Tool.Display;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Migrating;

/// <summary>Copies a running InfluxDB 1 or 2: databases and policies, then points, and after a comparison the continuous queries and durations.</summary>
/// <param name="source">InfluxDB.</param>
/// <param name="target">This server.</param>
/// <param name="connect">Opens the target's write endpoint for a policy.</param>
/// <param name="options">What to copy.</param>
/// <param name="log">Receives what was not copied.</param>
internal sealed class InfluxMigration(
    QueryClient source, QueryClient target, Func<Policy, SendStats, ILineTarget> connect, MigrationOptions options, MigrationLog log)
{
    private readonly SourceSurvey _survey = new(source, options, log);
    private readonly SendStats _sent = new();

    /// <summary>Runs or resumes the migration, and returns a summary.</summary>
    public async Task<string> RunAsync(CopiedSlices copied, CancellationToken cancellationToken)
    {
        string[] databases = await _survey.ListDatabasesAsync(cancellationToken);
        var definitions = new DefinitionCopier(source, target, log);
        foreach (string database in databases)
        {
            await definitions.CopyDatabaseAsync(database, cancellationToken);
        }

        long total = await CopyPointsAsync(databases, copied, cancellationToken);

        // A second survey, which also finds what was written in the meantime.
        var comparison = new CountComparison(source, target);
        await WorkProgress.RunAsync("Comparing", () => total, () => comparison.Values, _ => "", () => _survey.VisitAsync(
            databases, (slice, counts, token) => comparison.AddAsync(slice, counts, () => CopyAsync(slice, token), token), cancellationToken));
        string compared = comparison.Report(log, options.AllowsExtra);
        copied.Clear();

        bool hasAllPoints = options.Until is null && log.ErrorCount == 0;
        int queries = await definitions.CopyContinuousQueriesAsync(databases, hasAllPoints, cancellationToken);
        await definitions.CopyDurationsAsync(hasAllPoints, cancellationToken);
        return $"{databases.Length} databases, {queries} continuous queries, {compared}; {log.ErrorCount} errors";
    }

    // Returns the number of values, including those of an interrupted run.
    private async Task<long> CopyPointsAsync(string[] databases, CopiedSlices copied, CancellationToken cancellationToken)
    {
        var pending = new ConcurrentQueue<(Slice Slice, long Values)>();
        long total = 0;
        await WorkProgress.RunAsync(
            "Counting", () => 0, () => 0, _ => $"{Interlocked.Read(ref total):N0} values", () => _survey.VisitAsync(databases, Add, cancellationToken));
        long remaining = pending.Sum(item => item.Values);
        if (remaining < total)
        {
            LoadProgress.Console.WriteLine($"Resuming: {total - remaining} of {total} values were copied by an earlier run (--again starts over).");
        }

        var parallel = new ParallelOptions { MaxDegreeOfParallelism = options.Connections, CancellationToken = cancellationToken };
        await LoadProgress.RunAsync("Importing", remaining, () => _sent.Samples, _sent, () => Parallel.ForEachAsync(pending, parallel, async (item, token) =>
        {
            if (await CopyAsync(item.Slice, token) >= item.Values)
            {
                copied.Add(item.Slice, item.Values);
            }
        }));
        return total;

        Task Add(Slice slice, long[] counts, CancellationToken _)
        {
            Interlocked.Add(ref total, counts.Sum());
            if (!copied.Contains(slice, counts.Sum()))
            {
                pending.Enqueue((slice, counts.Sum()));
            }

            return Task.CompletedTask;
        }
    }

    // Returns the number of values sent; 0 if the target rejected any.
    private async Task<long> CopyAsync(Slice slice, CancellationToken cancellationToken)
    {
        var stats = new SendStats();
        var lines = new RowLines(slice, log);
        await using ILineTarget writer = connect(slice.Policy, stats);
        await slice.ReadAsync(source, AddAsync, cancellationToken);
        if (!lines.IsEmpty)
        {
            await SendAsync();
        }

        await writer.CompleteAsync().WaitAsync(cancellationToken);
        if (stats.PartialRequests == 0)
        {
            return stats.Samples;
        }

        log.Fail($"{slice.Path}: the target rejected points, such as {string.Concat(stats.Errors.Take(1))}");
        return 0;

        ValueTask AddAsync(SeriesHeader series, object?[] row)
        {
            lines.Add(series, row);
            return lines.IsFull ? SendAsync() : ValueTask.CompletedTask;
        }

        ValueTask SendAsync()
        {
            TextChunk chunk = lines.Take();
            _sent.AddSent(chunk.SampleCount, chunk.Text.Length);
            return writer.SendAsync(chunk, cancellationToken);
        }
    }
}
