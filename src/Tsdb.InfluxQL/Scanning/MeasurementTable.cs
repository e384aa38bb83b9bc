using System.Text;
using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Schema;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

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
    private readonly Predicate<SourceSeries>? _isInGroups;

    /// <param name="measurement">The measurement.</param>
    /// <param name="condition">The statement's condition.</param>
    /// <param name="readable">Nothing is read outside of this range.</param>
    /// <param name="context">The statement's context.</param>
    /// <param name="groups">The groups to read; null for all.</param>
    public MeasurementTable(Measurement measurement, Expression? condition, TimeRange readable, StatementContext context, IReadOnlyList<Group>? groups = null)
    {
        (_measurement, _readable, _context) = (measurement, readable, context);
        if (groups is not null)
        {
            (string[] tags, HashSet<string> keys) = ([.. groups[0].Tags.Select(tag => tag.Name)], [.. groups.Select(group => group.Key)]);
            _matchers.AddRange(tags.Select((tag, i) => LabelMatcher.OneOf(LabelOf(tag), groups.Select(group => group.Tags[i].Value).Distinct())));
            _isInGroups = series => keys.Contains(Grouping.KeyOf(series, tags));
        }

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

    public override void Read(ColumnRead read)
    {
        Variable variable = read.Variable;
        read = read with { Range = read.Range.Intersect(_readable) };
        if (read.Range.IsEmpty || variable.Role != VariableRole.Field || !_measurement.Fields.TryGetValue(variable.Name, out FieldEntry? field)
            || !(variable.Type.IsNumber ? field.NumericType.IsNumber : field.Types.Contains(variable.Type)))
        {
            return;
        }

        if (read.LatestOnly)
        {
            ReadLatest(field, read);
        }
        else if (read.Ends is { } ends)
        {
            ReadEnds(field, read, ends);
        }
        else
        {
            Read(field, read, onEnd: null);
        }
    }

    // A stored sample may not be a point: a staleness marker, or the exact copy of an integer among strings. Such a series is read again in full.
    private void ReadLatest(FieldEntry field, ColumnRead read)
    {
        var latest = new Dictionary<SourceSeries, (long TimeNs, FieldValue Value)>();
        var keeping = new ColumnRead(read.Variable with { IsTransient = false }, read.Range, Keep);
        Read(field, keeping with { IsWanted = read.IsWanted, LatestOnly = true }, (series, samples) =>
        {
            if (samples > 0)
            {
                latest.TryAdd(series, default);
            }
        });
        if (latest.Values.Any(point => point.Value.IsNull))
        {
            Read(field, keeping with { IsWanted = series => latest.TryGetValue(series, out var point) && point.Value.IsNull }, onEnd: null);
        }

        foreach ((SourceSeries series, (long timeNs, FieldValue value)) in latest.Where(entry => !entry.Value.Value.IsNull))
        {
            read.Sink(series, new Run([timeNs], [value]));
        }

        bool Keep(SourceSeries series, Run run)
        {
            latest[series] = (run.TimesNs[^1], run[run.Length - 1]);
            return true;
        }
    }

    // Likewise, a series whose end had too few points is read again, beyond those.
    private void ReadEnds(FieldEntry field, ColumnRead read, SampleEnds ends)
    {
        var incomplete = new Dictionary<SourceSeries, long?>();
        (long points, long? reachedNs, bool wantsMore) = (0, null, true);
        Read(field, read with { Sink = Count, Shortcut = null }, (series, samples) =>
        {
            if (wantsMore && samples >= ends.Count && points < ends.Count)
            {
                incomplete[series] = reachedNs;
            }

            (points, reachedNs, wantsMore) = (0, null, true);
        });
        if (incomplete.Count > 0)
        {
            Read(field, new ColumnRead(read.Variable, read.Range, Continue) { IsWanted = incomplete.ContainsKey }, onEnd: null);
        }

        bool Count(SourceSeries series, Run run)
        {
            (points, reachedNs) = (points + run.Length, ends.FromEnd ? reachedNs ?? run.TimesNs[0] : run.TimesNs[^1]);
            return wantsMore = read.Sink(series, run);
        }

        bool Continue(SourceSeries series, Run run)
        {
            (int start, int end) = incomplete[series] is not { } timeNs ? (0, run.Length)
                : ends.FromEnd ? (0, run.IndexAtOrAfter(timeNs, 0))
                : (run.IndexAtOrAfter(timeNs + 1, 0), run.Length);
            return start == end || read.Sink(series, run.Slice(start, end - start));
        }
    }

    // Calls onEnd with the number of stored samples that it has seen of each series.
    private void Read(FieldEntry field, ColumnRead read, Action<SourceSeries, long>? onEnd)
    {
        (Variable variable, TimeRange range, RunSink sink) = read;
        if (variable.Type == FieldType.Text)
        {
            ReadOpaque(field, read, onEnd);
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
            Shortcut = read.Shortcut,
        };

        // A cast changes the values that a filter is about.
        bool isCast = variable.Type != FieldType.Float64 && !variable.IsInferred && variable.Type != field.NumericType;
        foreach ((SourceSeries series, ISeriesCursor cursor) in Select(field, isTyped: false, isCast ? read with { Values = null } : read))
        {
            long samples = numbers.Read(series, cursor.Columns);
            _context.CountSeries(samples);
            onEnd?.Invoke(series, samples);
        }

        Dictionary<(SourceSeries, long), FieldValue> ReadExact()
        {
            var integers = new Dictionary<(SourceSeries, long), FieldValue>();
            ReadOpaque(field, new ColumnRead(variable with { IsTransient = false }, range, Add) { LatestOnly = read.LatestOnly }, onEnd: null);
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

    // Reads strings, or for a variable of another type the exact integers.
    private void ReadOpaque(FieldEntry field, ColumnRead read, Action<SourceSeries, long>? onEnd)
    {
        (var buffer, var values, bool isText) = (new RunBuffer(read.Sink), new OpaqueDecoder(_context), read.Variable.Type == FieldType.Text);
        foreach ((SourceSeries series, ISeriesCursor cursor) in Select(field, isTyped: true, read))
        {
            (IHistogramReader samples, long count) = (cursor.Histograms, 0);
            for (bool wantsMore = true; wantsMore && samples.MoveNext(); count++)
            {
                ReadOnlySpan<byte> encoded = samples.Encoded;
                long timeNs = samples.TimestampNs;
                wantsMore = encoded.StartsWith(OpaqueValue.TextTag) != isText || read.Values?.Contains(encoded) == false
                    || read.Shortcut?.Invoke(series, new ColumnRun { Count = 1, MinTimeNs = timeNs, MaxTimeNs = timeNs }, FieldType.None) == true
                    || buffer.Add(series, timeNs, values.Decode(encoded));
            }

            buffer.Flush(series);
            _context.CountSeries(count);
            onEnd?.Invoke(series, count);
            if (read.Variable.IsTransient)
            {
                values.Release();
            }
        }
    }

    private IEnumerable<(SourceSeries Series, ISeriesCursor Cursor)> Select(FieldEntry field, bool isTyped, ColumnRead read)
    {
        SeriesSelection selection = _context.Selection([.. _measurement.Selector(field, isTyped), .. _matchers], read.Range) with
        {
            LatestOnly = read.LatestOnly,
            Ends = read.Ends,
            ValueFilter = read.Values,
            SummaryStepNs = read.Variable.Type is FieldType.Float64 or FieldType.Signed64 ? read.SummaryStepNs : 0,
            SummarizesOnlyIntegers = read.Variable.Type == FieldType.Signed64,
        };
        using ISeriesCursor cursor = (isTyped ? _context.Store.TypedSeries : _context.Store.Series).Select(selection, _context.Stop);
        while (cursor.MoveNext())
        {
            _context.Budget.ThrowIfStopped();
            if (SeriesOf(cursor.Labels) is var series && _isInGroups?.Invoke(series) != false && read.IsWanted(series))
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
