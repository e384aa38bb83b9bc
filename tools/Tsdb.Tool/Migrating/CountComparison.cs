namespace Tsdb.Tool.Migrating;

/// <summary>Compares the number of values per field, slice by slice, so that extra values at one time do not hide missing ones at another.</summary>
internal sealed class CountComparison(QueryClient source, QueryClient target)
{
    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, Counts> _fields = new(StringComparer.Ordinal); // guarded by _gate
    private long _values;

    /// <summary>The number of the source's values compared so far.</summary>
    public long Values => Interlocked.Read(ref _values);

    /// <summary>Compares a slice; if it differs, a second time after <paramref name="copy"/>. Safe for concurrent use.</summary>
    public async Task AddAsync(Slice slice, long[] expected, Func<Task> copy, CancellationToken cancellationToken)
    {
        long[] actual = await slice.CountInTargetAsync(target, cancellationToken);
        if (!actual.SequenceEqual(expected))
        {
            await copy();
            expected = await slice.CountInSourceAsync(source, cancellationToken);
            actual = await (await UpToLastPointAsync(slice, cancellationToken)).CountInTargetAsync(target, cancellationToken);
        }

        Interlocked.Add(ref _values, expected.Sum());
        lock (_gate)
        {
            foreach ((IGrouping<string, string> field, long wanted, long found) in slice.Fields.Zip(expected, actual).Where(field => field.Second > 0))
            {
                string name = $"{slice.Path} {QueryClient.Quote(field.Key)}";
                Counts sum = _fields.GetValueOrDefault(name, new Counts(0, 0, 0, long.MaxValue));
                _fields[name] = new Counts(
                    sum.Source + wanted,
                    sum.Missing + Math.Max(0, wanted - found),
                    sum.Extra + Math.Max(0, found - wanted),
                    wanted == found ? sum.DiffersFromNs : Math.Min(sum.DiffersFromNs, slice.MinTimeNs));
            }
        }
    }

    /// <summary>Reports each field that differs, and returns a summary. Call it after the last slice.</summary>
    public string Report(MigrationLog log, bool allowsExtra)
    {
        KeyValuePair<string, Counts>[] different = [.. _fields.Where(field => field.Value.Missing + field.Value.Extra > 0)];
        foreach ((string name, Counts counts) in different)
        {
            Action<string> report = counts.Missing > 0 || !allowsExtra ? log.Fail : log.Warn;
            DateTimeOffset from = DateTimeOffset.UnixEpoch.AddTicks(counts.DiffersFromNs / TimeSpan.NanosecondsPerTick);
            report($"{name}: {counts.Source} values in the source; {counts.Missing} missing and {counts.Extra} extra in the target, since {from:s}Z.");
        }

        if (different.Any(field => field.Value.Missing > 0 || !allowsExtra))
        {
            log.Warn("Counts also differ if clients write to the source (use --until), or have written only to the target (use --allow-extra).");
        }

        return $"{Values} values in {_fields.Count} fields; {(different.Length == 0 ? "all counts are equal" : $"{different.Length} counts differ")}";
    }

    // After the cut-over, the target has newer points.
    private async Task<Slice> UpToLastPointAsync(Slice slice, CancellationToken cancellationToken) =>
        await source.QueryAsync($"SELECT *::field {slice.From} ORDER BY time DESC LIMIT 1", cancellationToken) is [(_, [long lastNs, ..])]
            ? slice with { MaxTimeNs = lastNs }
            : slice;

    private readonly record struct Counts(long Source, long Missing, long Extra, long DiffersFromNs);
}
