using System.Buffers;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Slow path: resolves the series of uncached fields, registers their types and caches them. Runs once per new series. Not thread-safe.</summary>
internal sealed class FieldResolver(LineReader reader, PrefixTokens prefixTokens, SeriesMapper mapper, SeriesKeyCache cache, FieldRelabeler? relabeler)
{
    private readonly FieldRegistry _registry = new(mapper);
    private readonly ArrayBufferWriter<byte> _keys = new(256);
    private readonly List<int> _ends = [];
    private readonly List<FieldKind> _kinds = [];
    private readonly List<SeriesHandle> _handles = [];
    private readonly RejectedKeys _rejected = new();
    private readonly ScopeLabeler _labeler = new();
    private FieldTemplate _template = FieldTemplate.Empty; // the most recent template; consecutive new series usually have the same fields

    /// <summary>Why the last line was rejected with <see cref="LineFault.RejectedByEngine"/>.</summary>
    public string? RejectionReason { get; set; }

    /// <summary>Starts a piece of a request, in which a line that the series limit has rejected before is rejected at once.</summary>
    public void Begin(LineProtocolTarget target) => _rejected.Reset(relabeler is null && target.Scope is null ? target.Appender : null);

    /// <summary>Resolves each field of the current line. An invalid line creates no series, and a rejected one registers no field.</summary>
    /// <param name="text">The text the reader read.</param>
    /// <param name="timestampNs">The line's timestamp.</param>
    /// <param name="target">Finds and creates series.</param>
    /// <param name="tally">Counts the look-ups.</param>
    /// <param name="faultAt">Where the fault is.</param>
    public LineFault Resolve(ReadOnlySpan<byte> text, long timestampNs, LineProtocolTarget target, ref IngestTally tally, out int faultAt)
    {
        bool isKnown = reader.GroupId != 0;
        faultAt = reader.Prefix.Start;
        if (isKnown && ResolveLooseFields(text, timestampNs))
        {
            return LineFault.None;
        }

        if (_rejected.IsFull && _rejected.Rejects(KeyOfNewSeries(text, out int series), reader.Scope.Hash, series, out string? reason))
        {
            RejectionReason = reason;
            return LineFault.RejectedByEngine;
        }

        if (isKnown)
        {
            LineFault none = PrefixParser.Parse(text, reader.Prefix, prefixTokens, out _);
            Debug.Assert(none == LineFault.None, "the cache contains only validated prefixes");
        }

        LineFault fault = mapper.Begin(text, reader.Scope, out faultAt);
        if (fault == LineFault.None)
        {
            _registry.Select(target.Schema, target.IsDry);
            fault = _registry.ApplyDatabaseTag();
            fault = fault == LineFault.None ? CheckFields(text, ref faultAt) : fault;
        }

        if (fault != LineFault.None)
        {
            return fault;
        }

        // Series come first, because the engine may reject them. Their labels rest on a prediction, which the registration rarely corrects.
        if (!TryResolveSeries(text, target, ref tally) || (!RegisterAsPredicted(text, timestampNs) && !TryResolveSeries(text, target, ref tally)))
        {
            return LineFault.RejectedByEngine;
        }

        _registry.RegisterTags();
        if (isKnown)
        {
            RememberLooseFields(text, timestampNs);
        }
        else
        {
            _registry.RegisterDatabaseTag();
            RememberGroup(text);
        }

        return LineFault.None;
    }

    /// <summary>Returns the labels that the fields of the current line share, which was resolved, and a metric name.</summary>
    public LabelSet TagsOf(ReadOnlySpan<byte> text, LineProtocolTarget target)
    {
        PrefixParser.Parse(text, reader.Prefix, prefixTokens, out _);
        mapper.Begin(text, reader.Scope, out _);
        _registry.Select(target.Schema, target.IsDry);
        _registry.ApplyDatabaseTag();
        return LabelSet.FromTrusted(mapper.LabelsOf("value"u8, ownsMetricName: true));
    }

    private bool ResolveLooseFields(ReadOnlySpan<byte> text, long timestampNs)
    {
        bool areAllResolved = true;
        Span<FieldToken> tokens = reader.Fields.Tokens;
        Span<SeriesHandle> series = reader.Fields.Series;
        for (int i = 0; i < tokens.Length; i++)
        {
            ref FieldToken field = ref tokens[i];
            if (!field.IsResolved)
            {
                field.IsResolved = cache.TryFindField(reader.GroupId, field.KeyIn(text), field.Kind, out series[i])
                    || cache.TryFindField(reader.GroupId, HourlyKey(field.KeyIn(text), timestampNs), field.Kind, out series[i]);
                areAllResolved &= field.IsResolved;
            }
        }

        return areAllResolved;
    }

    private LineFault CheckFields(ReadOnlySpan<byte> text, ref int faultAt)
    {
        foreach (ref FieldToken field in reader.Fields.Tokens)
        {
            if (!field.IsResolved)
            {
                LineFault fault = mapper.CheckField(field.KeyIn(text), field.Kind);
                if (fault != LineFault.None)
                {
                    faultAt = field.KeyStart;
                    return fault;
                }

                field.OwnsMetricName = _registry.Predict(field.KeyIn(text), field.Kind);
            }
        }

        return LineFault.None;
    }

    private bool TryResolveSeries(ReadOnlySpan<byte> text, LineProtocolTarget target, ref IngestTally tally)
    {
        (bool areAllResolved, bool areAllOverLimit, bool notesLabels) = (true, true, true);
        Span<FieldToken> tokens = reader.Fields.Tokens;
        for (int i = 0; i < tokens.Length; i++)
        {
            ref FieldToken field = ref tokens[i];
            if (field.IsResolved)
            {
                continue;
            }

            IAppender appender = field.Kind >= FieldKind.String ? target.TypedAppender! : target.Appender;
            ReadOnlySpan<byte> labels = mapper.LabelsOf(field.KeyIn(text), field.OwnsMetricName);
            (field.IsUnlisted, reader.Fields.Series[i]) = (false, NoSeries.Dropped);
            string? rejection = reader.Scope.IsDerived ? null : relabeler?.Apply(ref labels, ref field, reader.Scope, appender.Tenant);
            rejection ??= _labeler.Apply(target.Scope, ref labels);
            if (notesLabels && !field.IsUnlisted)
            {
                _registry.NoteLabels(labels);
                notesLabels = relabeler is not null; // only relabeling gives the fields of a line different tags
            }

            if (rejection is null && (labels.IsEmpty || appender.TryResolve(labels, out reader.Fields.Series[i], out rejection)))
            {
                tally.SeriesLookups++;
            }
            else
            {
                (areAllResolved, RejectionReason) = (false, rejection); // continue, since the engine counts its own rejections
            }

            areAllOverLimit &= _rejected.IsLimit(rejection);
        }

        if (!areAllResolved && areAllOverLimit)
        {
            _rejected.Add(KeyOfNewSeries(text, out _), reader.Scope.Hash);
        }

        return areAllResolved;
    }

    // The prefix, and the kind and key of each unresolved field. No name contains a line feed.
    private ReadOnlySpan<byte> KeyOfNewSeries(ReadOnlySpan<byte> text, out int count)
    {
        count = 0;
        _keys.ResetWrittenCount();
        _keys.Write(reader.Prefix.Of(text));
        foreach (ref FieldToken field in reader.Fields.Tokens)
        {
            if (!field.IsResolved)
            {
                _keys.Write([(byte)'\n', (byte)field.Kind]);
                _keys.Write(field.KeyIn(text));
                count++;
            }
        }

        return _keys.WrittenSpan;
    }

    private bool RegisterAsPredicted(ReadOnlySpan<byte> text, long timestampNs)
    {
        bool isAsPredicted = true;
        foreach (ref FieldToken field in reader.Fields.Tokens)
        {
            if (!field.IsResolved)
            {
                bool predicted = field.OwnsMetricName;
                _registry.Register(field.KeyIn(text), ref field, timestampNs);
                isAsPredicted &= field.OwnsMetricName == predicted;
            }
        }

        return isAsPredicted;
    }

    private void RememberLooseFields(ReadOnlySpan<byte> text, long timestampNs)
    {
        Span<FieldToken> tokens = reader.Fields.Tokens;
        for (int i = 0; i < tokens.Length; i++)
        {
            if (tokens[i] is { IsResolved: false, Lifetime: not FieldLifetime.ThisLine } field)
            {
                ReadOnlySpan<byte> key = field.Lifetime == FieldLifetime.Always ? field.KeyIn(text) : HourlyKey(field.KeyIn(text), timestampNs);
                cache.AddField(reader.GroupId, key, field.Kind, reader.Fields.Series[i]);
            }
        }
    }

    // No key contains a line feed.
    private ReadOnlySpan<byte> HourlyKey(ReadOnlySpan<byte> key, long timestampNs)
    {
        long hourNs = TypePeriod.HourOf(timestampNs).MinTimeNs;
        _keys.ResetWrittenCount();
        _keys.Write(key);
        _keys.Write("\n"u8);
        _keys.Write(MemoryMarshal.AsBytes(new ReadOnlySpan<long>(in hourNs)));
        return _keys.WrittenSpan;
    }

    private void RememberGroup(ReadOnlySpan<byte> text)
    {
        _keys.ResetWrittenCount();
        _ends.Clear();
        _kinds.Clear();
        _handles.Clear();
        Span<FieldToken> tokens = reader.Fields.Tokens;
        for (int i = 0; i < tokens.Length; i++)
        {
            // Skipped strings have no series, and exact copies are not in the text.
            if (tokens[i] is { IsResolved: false, Kind: <= FieldKind.String, Lifetime: FieldLifetime.Always } field)
            {
                _keys.Write(text.Slice(field.KeyStart, field.KeyLength + 1)); // with its '='
                _ends.Add(_keys.WrittenCount);
                _kinds.Add(field.Kind);
                _handles.Add(reader.Fields.Series[i]);
            }
        }

        ReadOnlySpan<FieldKind> kinds = CollectionsMarshal.AsSpan(_kinds);
        if (!_template.Keys.SequenceEqual(_keys.WrittenSpan) || !_template.Kinds.SequenceEqual(kinds))
        {
            _template = new FieldTemplate(_keys.WrittenSpan, CollectionsMarshal.AsSpan(_ends), kinds);
        }

        cache.AddGroup(reader.Prefix.Of(text), reader.Scope, _template, CollectionsMarshal.AsSpan(_handles));
    }
}
