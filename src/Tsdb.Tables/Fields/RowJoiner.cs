using Tsdb.Model.Reading;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Time;

namespace Tsdb.Tables.Fields;

/// <summary>Joins the fields of one series by time, and applies the condition. Reusable; not thread-safe.</summary>
/// <remarks>
/// Fields that were written together have equal times, and are not copied. Those outside of the condition are decoded only if a row passes.
/// After a batch in which none did, not even their times are read until one does.
/// </remarks>
internal sealed class RowJoiner(ScanColumns columns, BatchMemory memory, StatementContext context)
{
    private readonly int[] _all = [.. Enumerable.Range(0, columns.Fields.Length)];
    private readonly int[] _tested = columns.Condition?.Inputs ?? [];
    private readonly RowTest? _test = columns.Condition?.CreateTest(memory);
    private readonly bool _maySearch = columns.Condition is { NeedsInput: true } condition && condition.Inputs.Length < columns.Fields.Length;
    private readonly int[] _required = [.. Enumerable.Range(0, columns.Fields.Length).Where(column => columns.Fields[column].Required is not null)];
    private readonly int[] _late = [.. Enumerable.Range(0, columns.ReturnedCount).Except(columns.Condition?.Inputs ?? [])];
    private readonly bool[] _onlyMakesRows =
        [.. columns.Fields.Select((_, column) => column >= columns.ReturnedCount && columns.Condition?.Inputs.Contains(column) != true)];

    private readonly ColumnVector[] _values = new ColumnVector[columns.Fields.Length];
    private readonly BatchBuffer _sparse = new(columns.Fields.Length, memory);
    private readonly RowPicker _picker = new(columns.ReturnedCount, memory);
    private long[] _unionNs = [];
    private long[] _spareNs = [];
    private int[] _rows = [];
    private int _maxRows; // of the current batch
    private bool _hasPassed; // a row of the last batch

    /// <summary>The reader of each field, which the caller sets for each series; null for one that has no more values.</summary>
    public FieldReader?[] Readers { get; } = new FieldReader?[columns.Fields.Length];

    /// <inheritdoc cref="ScanRequest.RowShortcut"/>
    public Func<SourceSeries, ColumnRun, bool>? Shortcut { private get; init; }

    /// <summary>Makes the next batches independent of those before.</summary>
    public void Restart() => _hasPassed = false;

    /// <summary>Reads the next rows; returns false at the end of the series.</summary>
    public bool TryRead(SourceSeries series, out Batch rows)
    {
        while (Shortcut is not null && DescribeSharedRun() is { } run && Shortcut(series, run))
        {
            Array.ForEach(Readers, reader => reader?.SkipNext());
        }

        while (TryFindStart(series, out long startNs) && TrySeek(_all, startNs, out long endNs))
        {
            context.Budget.ThrowIfStopped();
            var batch = new Batch(UniteTimes(_all, endNs), _values);
            rows = Filter(series, batch);
            TakeUpTo(_all, batch.TimesNs[^1]);
            _hasPassed = rows.Count > 0;
            if (_hasPassed)
            {
                return true;
            }
        }

        rows = default;
        return false;
    }

    // Searches the tested fields alone for a batch in which a row passes. It is then tested again, so this is only for a condition that few rows pass.
    private bool TryFindStart(SourceSeries series, out long startNs)
    {
        startNs = long.MinValue;
        if (!_maySearch || _hasPassed)
        {
            return true;
        }

        while (TrySeek(_tested, long.MinValue, out long endNs))
        {
            context.Budget.ThrowIfStopped();
            var batch = new Batch(UniteTimes(_tested, endNs), _values);
            Decode(_tested, batch.TimesNs);
            if (_test!(series, batch).Bits.Contains(1))
            {
                startNs = batch.TimesNs[0];
                return true;
            }

            TakeUpTo(_tested, batch.TimesNs[^1]);
        }

        return false;
    }

    private void TakeUpTo(int[] fields, long timeNs)
    {
        foreach (int column in fields)
        {
            FieldReader? reader = Readers[column];
            reader?.Take(reader.Times.Span.CountUpTo(timeNs));
        }
    }

    // Returns the next run if it has the same times in all fields, and a row at each.
    private ColumnRun? DescribeSharedRun()
    {
        (ColumnRun? shared, bool isFull) = (null, false);
        foreach (FieldReader? reader in Readers)
        {
            if (reader is null)
            {
                continue;
            }

            if (reader.DescribeNext() is not { TimestampColumnId: not 0 } run
                || (shared is { } other && (other.TimestampColumnId, other.Count) != (run.TimestampColumnId, run.Count)))
            {
                return null;
            }

            shared = run;
            isFull |= reader.HasNoNulls;
        }

        return isFull ? shared : null;
    }

    // Skips the times at which a required field has no value, and finds the time up to which some fields are at hand.
    private bool TrySeek(int[] fields, long startNs, out long endNs)
    {
        (endNs, bool hasRows) = (long.MaxValue, false);
        foreach (int column in _required)
        {
            if (Readers[column] is not { } reader || !reader.TrySeek(startNs))
            {
                return false;
            }

            startNs = reader.Times.Span[0];
        }

        FieldReader? dense = null; // has a row at each of its times
        int heldCount = 0;
        foreach (int column in fields)
        {
            if (Readers[column] is not { } reader || (_onlyMakesRows[column] && dense is not null && IsCoveredBy(dense, reader)))
            {
                continue;
            }

            if (!reader.TrySeek(startNs))
            {
                Readers[column] = null;
                continue;
            }

            heldCount++;
            hasRows |= column < columns.RowFieldCount;
            dense ??= column < columns.RowFieldCount && reader.DenseTimes is not null ? reader : null;
        }

        _maxRows = context.BatchRowsOf(Math.Max(heldCount, columns.ReturnedCount));
        foreach (int column in fields)
        {
            FieldReader? reader = Readers[column];
            endNs = reader?.Times.Length > 0 ? Math.Min(endNs, reader.Times.Span[Math.Min(reader.Times.Length, _maxRows) - 1]) : endNs;
        }

        return hasRows;
    }

    // Returns true if a field adds no row up to the end of another's run. Fields that were written together share their times, so none are decoded.
    private static bool IsCoveredBy(FieldReader dense, FieldReader other)
    {
        if (other.DescribeNext() is { } run && (run.TimestampColumnId, run.Count) == dense.DenseTimes)
        {
            other.SkipNext();
        }

        return other.DescribeNext()?.MinTimeNs > dense.Times.Span[^1];
    }

    private ReadOnlyMemory<long> UniteTimes(int[] fields, long endNs)
    {
        ReadOnlyMemory<long> all = default;
        foreach (int column in fields)
        {
            if (Readers[column] is { } reader && reader.Times[..reader.Times.Span.CountUpTo(endNs)] is { IsEmpty: false } own)
            {
                all = all.IsEmpty ? own : all.Span.StartsWith(own.Span) ? all : Unite(all.Span, own.Span);
            }
        }

        return all;
    }

    private ReadOnlyMemory<long> Unite(ReadOnlySpan<long> a, ReadOnlySpan<long> b)
    {
        (_unionNs, _spareNs) = (_spareNs, _unionNs); // the first operand may be the last union
        Span<long> union = memory.Reserve(ref _unionNs, Math.Min(a.Length + b.Length, _maxRows));
        int count = 0;
        for (int i = 0, j = 0; count < union.Length && (i < a.Length || j < b.Length); count++)
        {
            long next = union[count] = j == b.Length || (i < a.Length && a[i] < b[j]) ? a[i] : b[j];
            i += i < a.Length && a[i] == next ? 1 : 0;
            j += j < b.Length && b[j] == next ? 1 : 0;
        }

        return _unionNs.AsMemory(0, count);
    }

    private Batch Filter(SourceSeries series, in Batch batch)
    {
        _picker.SelectAll(batch.Count);
        if (_test is not null)
        {
            Decode(_tested, batch.TimesNs);
            if (!_picker.SelectTrue(_test(series, batch)))
            {
                return default;
            }
        }

        Decode(_late, batch.TimesNs);
        if (!HasFullField(batch.TimesNs))
        {
            _picker.DropEmpty(batch, columns.RowFieldCount);
        }

        return _picker.Pick(batch);
    }

    // Decodes the fields that only make rows exist, until one has a value in each row.
    private bool HasFullField(ReadOnlySpan<long> timesNs)
    {
        for (int column = 0; column < columns.RowFieldCount; column++)
        {
            if (column >= columns.ReturnedCount)
            {
                if (Readers[column] is { HasNoNulls: true } reader && reader.Times.Span.CountUpTo(timesNs[^1]) == timesNs.Length)
                {
                    return true;
                }

                Decode([column], timesNs);
            }

            if (!_values[column].MayHaveNulls)
            {
                return true;
            }
        }

        return false;
    }

    private void Decode(ReadOnlySpan<int> wanted, ReadOnlySpan<long> timesNs)
    {
        foreach (int column in wanted)
        {
            FieldReader? reader = Readers[column];
            int count = reader?.Times.Span.CountUpTo(timesNs[^1]) ?? 0;
            _values[column] = count == 0 ? _sparse[column].Repeat(default, timesNs.Length)
                : count == timesNs.Length ? reader!.Peek(count)
                : _sparse[column].Scatter(reader!.Peek(count), RowsOf(reader.Times.Span[..count], timesNs), timesNs.Length);
        }
    }

    private Span<int> RowsOf(ReadOnlySpan<long> someNs, ReadOnlySpan<long> allNs)
    {
        Span<int> rows = memory.Reserve(ref _rows, someNs.Length);
        for (int i = 0, row = 0; i < rows.Length; row++)
        {
            rows[i] = row;
            i += allNs[row] == someNs[i] ? 1 : 0;
        }

        return rows;
    }
}
