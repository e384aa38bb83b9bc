using Tsdb.Embedded;
using Tsdb.Library.Stores;

namespace Tsdb.Library;

internal enum Engine
{
    Tsdb,
    SQLite,
    DuckDB,
    SonnetDB,
}

internal enum Job
{
    Cold,
    Load,
    SingleWrites,
    Latest,
    Hour,
    Compact,
}

/// <summary>Runs one job in this process, checks what it reads, and prints its CPU time in milliseconds.</summary>
internal static class Jobs
{
    private const int BatchRows = 10_000;
    private const int SingleRows = 2_000;
    private const int RowsPerHour = 360;
    private const int QueryMs = 3_000;

    private static double CpuMs => Environment.CpuUsage.TotalTime.TotalMilliseconds;

    /// <summary>Runs a job. <paramref name="rows"/> is the number to load, or the number that the directory has.</summary>
    public static async Task RunAsync(Engine engine, Job job, string directory, int rows)
    {
        double? callMs = null;
        await using (IStore store = await OpenAsync(engine, directory))
        {
            switch (job)
            {
                case Job.Cold:
                    await store.WriteAsync([Reading.At(rows)]);
                    await CheckLatestAsync(store, Reading.At(rows));
                    break;
                case Job.Load:
                    await WriteAsync(store, rows, BatchRows);
                    break;
                case Job.SingleWrites:
                    await WriteAsync(store, SingleRows, batchRows: 1);
                    break;
                case Job.Latest:
                    callMs = await RepeatAsync(() => CheckLatestAsync(store, Reading.At(rows - 1)));
                    break;
                case Job.Hour:
                    Reading[] hour = [.. Enumerable.Range(0, RowsPerHour).Select(round => Reading.At(round * Reading.PumpCount))];
                    callMs = await RepeatAsync(async () => Check(await store.ReadAsync(hour[0].Pump, hour[0].Time, hour[^1].Time), hour));
                    break;
                case Job.Compact:
                    await ((TsdbStore)store).CompactAsync();
                    break;
            }
        }

        Console.WriteLine(FormattableString.Invariant($"{callMs ?? CpuMs}"));
    }

    private static async Task<IStore> OpenAsync(Engine engine, string directory) => engine switch
    {
        Engine.Tsdb => new TsdbStore(await TimeSeriesDatabase.OpenAsync(directory)),
        Engine.SQLite => new SqliteStore(directory),
        Engine.DuckDB => new DuckStore(directory),
        _ => new SonnetStore(directory),
    };

    private static async Task WriteAsync(IStore store, int rows, int batchRows)
    {
        for (int first = 0; first < rows; first += batchRows)
        {
            await store.WriteAsync([.. Enumerable.Range(first, Math.Min(batchRows, rows - first)).Select(Reading.At)]);
        }
    }

    private static async Task CheckLatestAsync(IStore store, Reading expected) => Check([await store.ReadLatestAsync(expected.Pump)], [expected]);

    private static void Check(IEnumerable<Reading?> read, Reading[] expected)
    {
        if (!read.SequenceEqual(expected))
        {
            throw new InvalidDataException("The rows that were read differ from those that were written.");
        }
    }

    // Returns the median of the calls that fit in a fixed CPU time.
    private static async Task<double> RepeatAsync(Func<Task> query)
    {
        List<double> times = [];
        for (double end = CpuMs + QueryMs, before = CpuMs; before < end; before = CpuMs)
        {
            await query();
            times.Add(CpuMs - before);
        }

        return times.Order().ElementAt(times.Count / 2);
    }
}
