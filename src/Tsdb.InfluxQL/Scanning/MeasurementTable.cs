using System.Text;
using Tsdb.InfluxQL.Schema;
using Tsdb.InfluxQL.Storage;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>Reads the fields of a measurement from storage. The index applies the conditions on tags that it can.</summary>
internal sealed class MeasurementTable : Table
{
    private const int SeriesBytes = 300; // with its entries in the scanner's tables

    private readonly Measurement _measurement;
    private readonly TimeRange _readable;
    private readonly StatementContext _context;
    private readonly List<LabelMatcher> _matchers = [];
    private readonly Dictionary<LabelSet, SourceSeries> _series = [];

    /// <param name="measurement">The measurement.</param>
    /// <param name="condition">The statement's condition.</param>
    /// <param name="readable">Nothing is read outside of this range.</param>
    /// <param name="context">The statement's context.</param>
    public MeasurementTable(Measurement measurement, Expression? condition, TimeRange readable, StatementContext context)
    {
        (_measurement, _readable, _context) = (measurement, readable, context);
        foreach (Expression part in condition is null ? [] : TagConditions.Operands(TagConditions.For(measurement.Name, condition), BinaryOperator.And))
        {
            if (TagConditions.TryMatcher(part, measurement.LabelOf) is { } matcher)
            {
                _matchers.Add(matcher);
            }
            else
            {
                Condition = Condition is null ? part : new Binary(BinaryOperator.And, Condition, part);
            }
        }
    }

    public override Expression? Condition { get; }

    public override bool IsSearchable => true;

    public override string LabelOf(string tag) => _measurement.LabelOf(tag);

    public override void Read(Variable variable, TimeRange range, Func<SourceSeries, bool> isWanted, RunSink sink, bool latestOnly = false)
    {
        range = range.Intersect(_readable);
        if (range.IsEmpty || variable.Role != VariableRole.Field || !_measurement.Fields.TryGetValue(variable.Name, out FieldEntry? field))
        {
            return;
        }

        bool isText = variable.Type == FieldType.Text;
        if (!(variable.Type.IsNumber ? field.NumericType.IsNumber : field.Types.Contains(variable.Type)))
        {
            return;
        }

        if (isText && variable.IsTransient && !latestOnly)
        {
            ReadOpaque(field, range, isWanted, sink, latestOnly, isText, isTransient: true);
            return;
        }

        if (!latestOnly)
        {
            Read(field, variable, range, isWanted, sink, latestOnly);
            return;
        }

        // The latest stored sample may not be a point: a staleness marker, or the exact copy of an integer among strings. Such a series is read in full.
        var latest = new Dictionary<SourceSeries, (long TimeNs, FieldValue Value)>();
        Read(field, variable, range, series => isWanted(series) && latest.TryAdd(series, default), Keep, latestOnly: true);
        if (latest.Values.Any(point => point.Value.IsNull))
        {
            Read(field, variable, range, series => latest.TryGetValue(series, out var point) && point.Value.IsNull, Keep, latestOnly: false);
        }

        foreach ((SourceSeries series, (long timeNs, FieldValue value)) in latest.Where(entry => !entry.Value.Value.IsNull))
        {
            sink(series, new Run([timeNs], [value]));
        }

        bool Keep(SourceSeries series, Run run)
        {
            latest[series] = (run.TimesNs[^1], run[run.Length - 1]);
            return true;
        }
    }

    private void Read(FieldEntry field, Variable variable, TimeRange range, Func<SourceSeries, bool> isWanted, RunSink sink, bool latestOnly)
    {
        if (variable.Type == FieldType.Text)
        {
            ReadOpaque(field, range, isWanted, sink, latestOnly, isText: true);
            return;
        }

        Dictionary<(SourceSeries, long), FieldValue>? exact = null;
        using var numbers = new NumberReader(
            variable.IsInferred || variable.Type == FieldType.Bool ? variable.Type : field.NumericType,
            variable.Type,
            variable.Type == FieldType.Bool && field.NumericType != FieldType.Bool ? OnlyBooleans(field, range, variable.IsInferred, sink) : sink,
            (series, timeNs) => (exact ??= ReadExact()).GetValueOrDefault((series, timeNs)))
        {
            KeepsWideIntegers = variable.IsInferred,
        };
        foreach ((SourceSeries series, ISeriesCursor cursor) in Select(field, isTyped: false, range, isWanted, latestOnly))
        {
            _context.CountSeries(numbers.Read(series, cursor.Columns));
        }

        Dictionary<(SourceSeries, long), FieldValue> ReadExact()
        {
            var integers = new Dictionary<(SourceSeries, long), FieldValue>();
            ReadOpaque(field, range, _ => true, Add, latestOnly, isText: false);
            return integers;

            bool Add(SourceSeries series, Run run)
            {
                _context.Hold(run.Length, extraBytesEach: 48);
                for (int i = 0; i < run.Length; i++)
                {
                    integers[(series, run.TimesNs[i])] = run[i];
                }

                return true;
            }
        }
    }

    private RunSink OnlyBooleans(FieldEntry field, TimeRange range, bool keepsMisfits, RunSink sink)
    {
        var periods = field.FloatTypesOverTime(_measurement.Scope.Policy!).Where(period => period.Types.Contains(FieldType.Bool)).ToArray();
        if (periods.Any(period => period.Types.Length > 1 && period.Range.Overlaps(range)))
        {
            _context.Notes.Warn($"the field {field.Name} has Booleans and numbers in the same period, so 0 and 1 there are read as false and true");
        }

        var buffer = new RunBuffer(sink);
        return (series, run) =>
        {
            for (int i = 0; i < run.Length; i++)
            {
                long timeNs = run.TimesNs[i];
                if (Array.Exists(periods, period => period.Range.Contains(timeNs)) && (keepsMisfits || run[i].Type == FieldType.Bool)
                    && !buffer.Add(series, timeNs, run[i]))
                {
                    return false;
                }
            }

            return buffer.Flush(series);
        };
    }

    private void ReadOpaque(
        FieldEntry field, TimeRange range, Func<SourceSeries, bool> isWanted, RunSink sink, bool latestOnly, bool isText, bool isTransient = false)
    {
        var buffer = new RunBuffer(sink);
        var values = new OpaqueDecoder(_context);
        foreach ((SourceSeries series, ISeriesCursor cursor) in Select(field, isTyped: true, range, isWanted, latestOnly))
        {
            (IHistogramReader samples, long count) = (cursor.Histograms, 0);
            for (bool wantsMore = true; wantsMore && samples.MoveNext(); count++)
            {
                wantsMore = samples.Encoded.StartsWith(OpaqueValue.TextTag) != isText
                    || buffer.Add(series, samples.TimestampNs, values.Decode(samples.Encoded));
            }

            buffer.Flush(series);
            _context.CountSeries(count);
            if (isTransient)
            {
                values.Release();
            }
        }
    }

    private IEnumerable<(SourceSeries Series, ISeriesCursor Cursor)> Select(
        FieldEntry field, bool isTyped, TimeRange range, Func<SourceSeries, bool> isWanted, bool latestOnly)
    {
        SeriesSelection selection = _context.Selection([.. _measurement.Selector(field, isTyped), .. _matchers], range) with { LatestOnly = latestOnly };
        using ISeriesCursor cursor = (isTyped ? _context.Store.TypedSeries : _context.Store.Series).Select(selection, _context.Stop);
        while (cursor.MoveNext())
        {
            _context.Budget.ThrowIfStopped();
            if (SeriesOf(cursor.Labels) is var series && isWanted(series))
            {
                yield return (series, cursor);
            }
        }
    }

    // The series of a line's fields differ only in these two labels.
    private SourceSeries SeriesOf(ReadOnlySpan<byte> labels)
    {
        Span<byte> shared = labels.Length <= 1024 ? stackalloc byte[labels.Length] : new byte[labels.Length];
        int length = 0;
        for (ReadOnlySpan<byte> rest = labels; !rest.IsEmpty;)
        {
            ReadOnlySpan<byte> from = rest;
            ReadOnlySpan<byte> name = CanonicalLabels.TakeFirst(ref rest).Name;
            if (!name.SequenceEqual(LabelNames.MetricNameUtf8) && !Ascii.Equals(name, SchemaNames.FieldLabel))
            {
                from[..^rest.Length].CopyTo(shared[length..]);
                length += from.Length - rest.Length;
            }
        }

        var key = LabelSet.FromTrusted(shared[..length]);
        if (!_series.TryGetValue(key, out SourceSeries? series))
        {
            _context.Budget.Take(SeriesBytes + length);
            _series.Add(key, series = new SourceSeries(this, _measurement.Name, key));
        }

        return series;
    }
}
