using System.Runtime.CompilerServices;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.Otlp;

/// <summary>Finds the points of a request that share a series with another stream. Not thread-safe; reused.</summary>
/// <param name="owners">The streams of all requests.</param>
internal sealed class StreamCollisions(SeriesOwners owners)
{
    private readonly HashSet<SeriesFault> _causes = [];
    private readonly List<SeriesError> _examples = [];
    private readonly SeriesText _text = new();
    private uint _request;

    /// <summary>Points that were stored between those of another stream.</summary>
    public long InterleavedPoints { get; private set; }

    /// <summary>The first series for each cause.</summary>
    public IReadOnlyList<SeriesError> Examples => _examples;

    /// <summary>Begins a request.</summary>
    public void Begin()
    {
        _request = owners.NextRequest();
        InterleavedPoints = 0;
        _causes.Clear();
        _examples.Clear();
    }

    /// <summary>Records a point whose stream already owns its series; false if it needs <see cref="Check"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryRenew(SeriesHandle series, in StreamId stream, long timeMs) => owners.TryRenew(series, stream, timeMs, _request);

    /// <summary>Checks a point; returns the fault to reject it for if it would overwrite another stream's sample.</summary>
    /// <param name="series">Its series.</param>
    /// <param name="stream">Its stream.</param>
    /// <param name="point">The point.</param>
    /// <param name="undescribed">The cause of its collision if that is new in this request; the caller then calls <see cref="Describe"/>.</param>
    public SeriesFault Check(SeriesHandle series, StreamId stream, in PointFields point, out SeriesFault undescribed)
    {
        undescribed = SeriesFault.None;
        StreamOverlap overlap = owners.Claim(series, stream, point, _request, out StreamId other);
        if (overlap == StreamOverlap.None)
        {
            return SeriesFault.None;
        }

        SeriesFault cause = stream.Point != other.Point ? SeriesFault.NameCollision
            : stream.Resource != other.Resource ? SeriesFault.ResourceCollision
            : SeriesFault.ScopeCollision;
        undescribed = _causes.Add(cause) ? cause : SeriesFault.None;
        InterleavedPoints += overlap == StreamOverlap.Interleaved ? 1 : 0;
        return overlap == StreamOverlap.SameTimestamp ? cause : SeriesFault.None;
    }

    /// <summary>Adds an example.</summary>
    public void Describe<TLabels>(scoped TLabels labels, string reason)
        where TLabels : struct, ISeriesLabels, allows ref struct
    {
        labels.AddTo(_text);
        _examples.Add(new SeriesError(_text.Take(), reason));
    }
}
