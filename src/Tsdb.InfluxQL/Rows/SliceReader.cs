using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Scanning;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Errors;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Tables.Schema;
using Tsdb.Tables.Storage;

namespace Tsdb.InfluxQL.Rows;

/// <summary>The part of a statement's rows that one read covers.</summary>
/// <param name="Measurements">Its measurements.</param>
/// <param name="Range">Its range.</param>
/// <param name="Groups">Its groups; null for all.</param>
internal sealed record Slice(IReadOnlyList<Measurement> Measurements, TimeRange Range, IReadOnlyList<Group>? Groups = null);

/// <summary>Reads the raw rows of one slice at a time, and holds their memory until the next. Not thread-safe.</summary>
/// <param name="plan">A statement without calls and subqueries.</param>
/// <param name="tags">The tags of its groups.</param>
/// <param name="context">Its context.</param>
internal sealed class SliceReader(SelectPlan plan, IReadOnlyList<string> tags, StatementContext context)
{
    // The first slices are small, so that the first rows arrive early.
    private const long FirstBytes = 4 << 20;
    private const long MaxBytes = 64 << 20;

    private long _allowedBytes = FirstBytes;
    private long _maxBytes = Math.Min(MaxBytes, context.Budget.MaxBytes / 6);
    private (long Samples, long Bytes) _held;

    /// <summary>How many times as many points as the last slice had are right for the next.</summary>
    public double Headroom { get; private set; }

    /// <summary>Returns the groups that have rows; null if the slice has too many points.</summary>
    public List<RawRows>? TryRead(Slice slice, Edge? edge)
    {
        var allowance = new Allowance(_allowedBytes = Math.Min(_allowedBytes, _maxBytes));
        try
        {
            List<RawRows> groups = Read(slice, edge, allowance);
            long grownBytes = Math.Min(4 * _allowedBytes, _maxBytes);
            (Headroom, _allowedBytes) = (0.7 * (allowance.MaxBytes - _allowedBytes + grownBytes) / Math.Max(1, allowance.UsedBytes), grownBytes);
            return groups;
        }
        catch (TsdbException error) when (error is AllowanceException or LimitExceededException)
        {
            _maxBytes = error is AllowanceException ? _maxBytes : Math.Min(_maxBytes, allowance.UsedBytes / 2);
            return null;
        }
    }

    /// <summary>Returns the groups that have rows, however many points they have.</summary>
    public List<RawRows> Read(Slice slice, Edge? edge, Allowance? allowance = null) => Holding(() =>
    {
        StatementContext own = context with { Allowance = allowance };
        return RawRows.Read(plan, [.. TablesOf(slice, own).Select(table => new Scanner(table, own))], new Grouping(tags, own), slice.Range, edge, own);
    });

    /// <summary>Returns the groups that may have rows, from the index.</summary>
    public List<Group> ListGroups(Slice slice) => Holding(() =>
    {
        (var grouping, var groups) = (new Grouping(tags, context), new HashSet<Group>());
        ReadFields(slice, int.MaxValue, field => new ColumnRead(field, slice.Range, (_, _) => false)
        {
            IsWanted = series => groups.Add(grouping.Of(series)) && false,
            Ends = new SampleEnds(1, FromEnd: false),
        });
        return groups.ToList();
    });

    /// <summary>Returns the times at which the series start, sorted in the statement's direction, by some fields whatever their values.</summary>
    public long[] FindStarts(Slice slice, int fieldCount) => Holding<long[]>(() =>
    {
        var starts = new Dictionary<SourceSeries, long>();
        ReadFields(slice, fieldCount, field => new ColumnRead(field, slice.Range, Note)
        {
            LatestOnly = plan.IsDescending,
            Ends = plan.IsDescending ? null : new SampleEnds(1, FromEnd: false),
        });
        return [.. plan.IsDescending ? starts.Values.OrderDescending() : starts.Values.Order()];

        bool Note(SourceSeries series, Run run)
        {
            long knownNs = starts.GetValueOrDefault(series, run.TimesNs[0]);
            starts[series] = plan.IsDescending ? Math.Max(knownNs, run.TimesNs[0]) : Math.Min(knownNs, run.TimesNs[0]);
            return false;
        }
    });

    /// <summary>Releases the memory of the last read.</summary>
    public void Release()
    {
        context.Budget.Give(_held.Samples, _held.Bytes);
        _held = default;
    }

    private IEnumerable<MeasurementTable> TablesOf(Slice slice, StatementContext own) =>
        slice.Measurements.Select(measurement => new MeasurementTable(measurement, plan.Condition, slice.Range, own, slice.Groups));

    private void ReadFields(Slice slice, int count, Func<Variable, ColumnRead> readOf)
    {
        foreach (MeasurementTable table in TablesOf(slice, context))
        {
            foreach (Variable field in plan.Variables.Where(variable => variable.Role == VariableRole.Field).Take(count))
            {
                table.Read(readOf(field));
            }
        }
    }

    private T Holding<T>(Func<T> read)
    {
        Release();
        (long samples, long bytes) = (context.Budget.HeldSamples, context.Budget.HeldBytes);
        try
        {
            return read();
        }
        finally
        {
            _held = (context.Budget.HeldSamples - samples, context.Budget.HeldBytes - bytes);
        }
    }
}
