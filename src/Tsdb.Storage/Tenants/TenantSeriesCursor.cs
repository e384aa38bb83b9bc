using System.Buffers;
using Tsdb.Model.Reading;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Tenants;

/// <summary>Iterates over stored series, converting their labels back to the tenant's form.</summary>
/// <param name="stored">The underlying cursor; ownership is transferred.</param>
internal sealed class TenantSeriesCursor(ISeriesCursor stored) : ISeriesCursor
{
    private readonly ArrayBufferWriter<byte> _labels = new(512);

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
    public bool MoveNext() => stored.MoveNext();

    /// <inheritdoc/>
    public ISeriesCursor? Fork() => stored.Fork() is { } fork ? new TenantSeriesCursor(fork) : null;

    /// <inheritdoc/>
    public void Seek(int position) => stored.Seek(position);

    /// <inheritdoc/>
    public void Dispose() => stored.Dispose();
}
