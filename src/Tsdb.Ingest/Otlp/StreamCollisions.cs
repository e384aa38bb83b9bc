using System.Runtime.CompilerServices;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.Otlp;

/// <summary>Decides what becomes of a point whose stream does not own its series. Not thread-safe; reused.</summary>
/// <param name="owners">The streams of all requests.</param>
/// <param name="creator">Builds the labels of a point.</param>
/// <param name="sink">Relabels them.</param>
internal sealed class StreamCollisions(SeriesOwners owners, SeriesCreator creator, SampleSink sink)
{
    private readonly HashSet<SeriesFault> _causes = [];
    private readonly List<SeriesError> _examples = [];
    private readonly SeriesText _text = new();
    private SeparateSeries? _stored;
    private (StreamId Sender, HashSet<LabelSet> Series)? _found; // the points of a sender follow each other in a request

    /// <summary>The first rejected series for each cause.</summary>
    public IReadOnlyList<SeriesError> Examples => _examples;

    /// <summary>Begins a request of the tenant that has these separate series.</summary>
    public void Begin(SeparateSeries stored)
    {
        (_stored, _found) = (stored, null);
        _causes.Clear();
        _examples.Clear();
    }

    /// <inheritdoc cref="SeriesOwners.TryRenew"/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryRenew(SeriesHandle series, in StreamId stream, long timeMs, ulong startNs, float total, bool isCumulative) =>
        owners.TryRenew(series, stream, timeMs, startNs, total, isCumulative);

    /// <summary>Returns the separate series that a point's stream or its machine already has in place of a series; None if there is none.</summary>
    /// <param name="context">Its metric.</param>
    /// <param name="point">The point.</param>
    /// <param name="attributeTag">The tag of its attributes.</param>
    /// <param name="series">The series that the point would be stored in.</param>
    /// <param name="stream">Its stream.</param>
    /// <param name="suffix">What follows the metric's name in that series.</param>
    public Separation FindSeparation(
        in MetricContext context, in PointFields point, uint attributeTag, SeriesHandle series, StreamId stream, ReadOnlySpan<byte> suffix)
    {
        Separation known = owners.SeparationOf(series, OwnerOf(context, stream));
        if (known > context.Separation)
        {
            return known;
        }

        if (context.Separation != Separation.None)
        {
            return Separation.None; // the stored series were searched before the stream came here
        }

        StreamId sender = stream with { Point = 0 };
        if (_found?.Sender != sender)
        {
            string machine = SeparateSeries.NameOf(creator.MachineOf(context));
            _found = (sender, [.. _stored!.Of(sender.Sender, point.TimeMs), .. _stored.Of(machine, point.TimeMs)]);
        }

        HashSet<LabelSet> stored = _found.Value.Series;
        foreach (Separation by in (ReadOnlySpan<Separation>)[Separation.Sender, Separation.Machine])
        {
            bool isStored = stored.Count > 0
                && creator.TryBegin(context.Separated(context.Node, by, stream.Scope), point.Attributes, attributeTag)
                && creator.BuildLabels(suffix, [], "", out ReadOnlySpan<byte> labels) == SeriesFault.None
                && sink.Relabel(ref labels) == SeriesFault.None
                && stored.Contains(LabelSet.FromTrusted(labels));
            if (isStored)
            {
                owners.Separate(series, OwnerOf(context, stream), by);
                return by;
            }
        }

        return Separation.None;
    }

    /// <summary>Claims a series for a point. Returns the fault to reject it for, if another stream is writing there and no label tells them apart.</summary>
    /// <param name="context">Its metric.</param>
    /// <param name="point">The point.</param>
    /// <param name="series">Its series.</param>
    /// <param name="needed">The separate series that the point needs instead, if any.</param>
    public SeriesFault Claim(in MetricContext context, StreamPoint point, SeriesHandle series, out Separation needed)
    {
        StreamId stream = point.Stream;
        (point.Stream, point.Machine) = (OwnerOf(context, stream), creator.MachineOf(context));
        needed = Separation.None;
        if (owners.TryClaim(series, point, stream.HasService, out StreamPoint other))
        {
            return SeriesFault.None;
        }

        if (point.Stream == other.Stream)
        {
            return SeriesFault.ReplicaCollision;
        }

        if (point.Stream.Resource == other.Stream.Resource && point.Stream.Scope == other.Stream.Scope)
        {
            return SeriesFault.NameCollision;
        }

        if (context.Separation == Separation.Sender)
        {
            return SeriesFault.SenderCollision;
        }

        needed = context.Separation == Separation.None && point.Machine != other.Machine ? Separation.Machine : Separation.Sender;
        owners.Separate(series, point.Stream, needed);
        _stored!.Add(needed == Separation.Machine ? SeparateSeries.NameOf(point.Machine) : stream.Sender);
        return SeriesFault.None;
    }

    /// <summary>Adds an example, unless the request has one for this cause.</summary>
    public void Describe<TLabels>(scoped TLabels labels, SeriesFault cause)
        where TLabels : struct, ISeriesLabels, allows ref struct
    {
        if (_causes.Add(cause))
        {
            labels.AddTo(_text);
            _examples.Add(new SeriesError(_text.Take(), sink.Reason(cause)));
        }
    }

    /// <summary>Returns the stream as an owner. The deltas of all streams add up to one total, so they count as one.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static StreamId OwnerOf(in MetricContext context, StreamId stream) => context.Metric.Temporality == Temporality.Delta ? default : stream;
}
