using System.Buffers;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Tenants;

/// <summary>Iterates over stored series, converting their labels back to the tenant's form.</summary>
/// <param name="stored">The underlying cursor; ownership is transferred.</param>
/// <param name="space">The namespace of its series; not the default one.</param>
internal sealed class TenantSeriesCursor(ISeriesCursor stored, SeriesNamespace space) : ISeriesCursor
{
    private readonly ArrayBufferWriter<byte> _labels = new(512);
    private byte[][]? _names; // the most recently requested
    private byte[][] _storedNames = [];

    /// <inheritdoc/>
    public int CountEstimate => stored.CountEstimate;

    /// <inheritdoc/>
    public ReadOnlySpan<byte> Labels => SeriesNamespace.AsWritten(stored.Labels, _labels);

    /// <inheritdoc/>
    public IColumnReader Columns => stored.Columns;

    /// <inheritdoc/>
    public IHistogramReader Histograms => stored.Histograms;

    /// <inheritdoc/>
    public bool MayHaveHistograms => stored.MayHaveHistograms;

    /// <inheritdoc/>
    public bool HasRandomAccess => stored.HasRandomAccess;

    /// <inheritdoc/>
    public ReadOnlySpan<byte> LabelsAt(int position) => SeriesNamespace.AsWritten(stored.LabelsAt(position), _labels);

    /// <inheritdoc/>
    public ReadOnlySpan<byte> LabelsWith(byte[][] names)
    {
        if (names != _names)
        {
            _names = names;
            _storedNames = [SeriesNamespace.MarkerUtf8.ToArray(), .. names.Select(byte[] (name) => [.. space.Prefix, .. name])];
        }

        return SeriesNamespace.AsWritten(stored.LabelsWith(_storedNames), _labels);
    }

    /// <inheritdoc/>
    public bool MoveNext() => stored.MoveNext();

    /// <inheritdoc/>
    public ISeriesCursor? Fork() => stored.Fork() is { } fork ? new TenantSeriesCursor(fork, space) : null;

    /// <inheritdoc/>
    public ISeriesCursor? Fork(RecentTimestamps? recent) => stored.Fork(recent) is { } fork ? new TenantSeriesCursor(fork, space) : null;

    /// <inheritdoc/>
    public void Seek(int position) => stored.Seek(position);

    /// <inheritdoc/>
    public void MoveTo(int position, TimeRange? part = null) => stored.MoveTo(position, part);

    /// <inheritdoc/>
    public void DescribeChunks(int position, List<(TimeRange Range, int Count)> chunks) => stored.DescribeChunks(position, chunks);

    /// <inheritdoc/>
    public void Dispose() => stored.Dispose();
}
