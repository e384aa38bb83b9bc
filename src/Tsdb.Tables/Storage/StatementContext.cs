using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Query;
using Tsdb.Query.Evaluation.Memory;

namespace Tsdb.Tables.Storage;

/// <summary>What one statement reads, and the limits that apply to it. Not thread-safe.</summary>
/// <param name="Store">The data.</param>
/// <param name="Database">The request's database, if any.</param>
/// <param name="Policy">The request's retention policy, if any.</param>
/// <param name="NowNs">The value of <c>now()</c>.</param>
/// <param name="Budget">The request's memory.</param>
/// <param name="Stop">Signaled on cancellation and timeout.</param>
internal sealed record StatementContext(ITableStore Store, string? Database, string? Policy, long NowNs, QueryBudget Budget, CancellationToken Stop)
{
    private const int ValueBytes = 16;
    private const int MaxBatchBytes = 512 << 10;

    /// <summary>The most rows of a batch.</summary>
    public required int BatchRows { get; init; }

    /// <summary>The most time windows of a series.</summary>
    public required int MaxBuckets { get; init; }

    /// <summary>How far before the time range to look for the value that fills its first empty windows.</summary>
    public TimeSpan FillPreviousLookback { get; init; }

    /// <summary>Collects the statement's warnings.</summary>
    public ReadingNotes Notes { get; init; } = new();

    /// <summary>True for a statement that reads rows or lists the schema for a user. It looks up names past corrupt data; see <see cref="Lookup"/>.</summary>
    public bool IsQuery { get; init; }

    /// <summary>True if the <see cref="Notes"/> decide what corrupt samples cause; false for an export, which has no way to warn of anything.</summary>
    public bool ToleratesCorruption { get; init; } = true;

    public QueryProgress? Progress { get; init; }

    /// <summary>The most threads of a scan, including the statement's own.</summary>
    public int Parallelism { get; init; } = 1;

    /// <summary>Runs a worker of a scan on another thread.</summary>
    public Action<IThreadPoolWorkItem> ScheduleWorker { get; init; } = QueryParameters.OnThreadPool;

    /// <summary>The moment as of which it reads; null for a statement that returns no stored data.</summary>
    public StatementSnapshot? Snapshot { get; init; }

    /// <summary>Called before a change whose effect needs the admin permission. Throws if the request lacks it.</summary>
    public required Action RequireAdmin { get; init; }

    /// <summary>Returns the rows of a batch with some columns, so that it takes a small part of the budget.</summary>
    public int BatchRowsOf(int columnCount) => (int)Math.Clamp(Math.Min(MaxBatchBytes, Budget.MaxBytes / 64) / sizeof(long) / (columnCount + 1), 1, BatchRows);

    /// <summary>Returns the context of a statement that only reads. Its database may name a policy. A partial one may use an outdated catalog.</summary>
    public StatementContext ForQuery() => (Notes.AllowsPartial ? this with { Store = Store.ForPartialRead(Notes) } : this).WithQueriedNames();

    /// <summary>Returns the context in which a database such as <c>home/week</c> stands for that policy of <c>home</c>, as in a query.</summary>
    public StatementContext WithQueriedNames()
    {
        (string? database, string? policy) = Store.Databases.SplitQueried(Database, Policy);
        return this with { Database = database, Policy = policy };
    }

    /// <summary>Reports progress. Any thread may call it.</summary>
    public void CountRead(int series, long samples) => Progress?.Add(series, samples, Budget.HeldBytes);

    /// <summary>Returns the schema of a database, as of the <see cref="Snapshot"/> if there is one.</summary>
    public DatabaseSchema SchemaOf(string database) => Snapshot?.SchemaOf(database, Store.Schema) ?? Store.Schema.Read(database);

    public SeriesSelection Selection(IReadOnlyList<LabelMatcher> matchers, TimeRange range) => new(matchers, range)
    {
        AsWritten = true,
        ReadPoint = Snapshot?.Point,
        Memory = Budget,
        OnReadAhead = Progress is null ? null : Progress.AddReadAhead,
        Notes = ToleratesCorruption ? Notes : null,
        GiveWay = _ => Budget.ThrowIfStopped(),
    };

    /// <summary>Like <see cref="Selection"/>, for a search of the schema.</summary>
    /// <remarks>
    /// A query of today lists the tags of its table over all time. A corrupt block of last year must not fail it, so such a search skips corrupt data.
    /// The scan of the query's own range reports what the result would lack. Where there may be no scan, call <see cref="CheckBlocks"/>.
    /// </remarks>
    public SeriesSelection Lookup(IReadOnlyList<LabelMatcher> matchers, TimeRange range) =>
        IsQuery && range == TimeRange.All ? Selection(matchers, range) with { Notes = Notes.SkippingCorruption() } : Selection(matchers, range);

    /// <summary>Reports the blocks in a range whose index is corrupt. Any name that a <see cref="Lookup"/> did not find may be in one of them.</summary>
    /// <exception cref="Model.Errors.CorruptionException">There is one, and the statement accepts only a complete result.</exception>
    public void CheckBlocks(TimeRange range) => Store.Series.CheckRange(Selection([], range), Stop);

    /// <summary>Charges values to the budget before they are allocated.</summary>
    public void Hold(long count, int extraBytesEach = 0) => Budget.Take(count, count * (ValueBytes + extraBytesEach));

    /// <summary>Charges the string of a value that is kept in place of another.</summary>
    public void HoldText(FieldValue value, FieldValue replaced)
    {
        long bytes = sizeof(char) * (long)(value.TextLength - replaced.TextLength);
        if (bytes > 0)
        {
            Budget.Take(bytes);
        }
        else if (bytes < 0)
        {
            Budget.Give(-bytes);
        }
    }

    /// <summary>Releases what the budget holds beyond the given amounts. Intermediate results are released together, once they are all garbage.</summary>
    public void Release(long keptSamples, long keptBytes) =>
        Budget.Give(Math.Max(0, Budget.HeldSamples - keptSamples), Math.Max(0, Budget.HeldBytes - keptBytes));

    /// <summary>Adds an item to a list, and charges the list's growth to the budget.</summary>
    public void Add<T>(List<T> list, in T item)
    {
        Reserve(list, 1);
        list.Add(item);
    }

    /// <summary>Like <see cref="Add"/>, for several items, which the caller must set.</summary>
    public Span<T> Extend<T>(List<T> list, int count)
    {
        Reserve(list, count);
        CollectionsMarshal.SetCount(list, list.Count + count);
        return CollectionsMarshal.AsSpan(list)[^count..];
    }

    public void ChangeSchema(params IReadOnlyList<SchemaChange> changes) => Wait(Store.Schema.ChangeAsync(changes, Stop));

    /// <summary>Waits for a change of the data. Statements run on threads that may block.</summary>
    public static void Wait(ValueTask change) => change.AsTask().GetAwaiter().GetResult();

    private void Reserve<T>(List<T> list, int count)
    {
        if (list.Capacity - list.Count < count)
        {
            int capacity = Math.Max(list.Count + count, Math.Max(4, 2 * list.Count));
            Budget.Take((long)(capacity - list.Capacity) * Unsafe.SizeOf<T>());
            list.Capacity = capacity;
        }
    }
}
