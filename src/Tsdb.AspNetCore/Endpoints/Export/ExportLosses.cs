using System.Text.Json;
using Tsdb.AspNetCore.Queries;
using Tsdb.AspNetCore.Transport;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;

namespace Tsdb.AspNetCore.Endpoints.Export;

/// <summary>Counts the data that a format cannot represent, and reports it in the response headers. Used by one request.</summary>
/// <remarks>
/// Headers precede the body, and HTTP/1.1 clients do not read trailers, so the series are read once before the export. Unless the client requests exact
/// counts, that pass checks a bounded number of samples and then only looks at labels and for histograms.
/// </remarks>
/// <param name="others">What is omitted apart from the series passed to <c>Count</c>.</param>
internal sealed class ExportLosses(IReadOnlyList<Omission> others)
{
    /// <summary>The parameter that requests exact counts.</summary>
    public const string CountAllName = "count_omitted";

    /// <summary>The header with the counts, as JSON.</summary>
    public const string HeaderName = "X-Tsdb-Omitted";

    /// <summary>The samples that are checked by default: a few milliseconds of work.</summary>
    public const int DefaultMaxChecked = 250_000;

    private const int SamplesPerRead = 4096;
    private const string Remedy = "use /api/v1/export?lossless=true";

    private readonly Omission _histograms = new("histograms", "Native histogram samples omitted", Remedy);
    private readonly Omission _truncatedTimestamps = new("truncatedTimestamps", "Timestamps truncated", Remedy);
    private readonly Omission _stalenessMarkers = new("stalenessMarkers", "Staleness markers omitted", Remedy);
    private readonly Omission _inexpressible = new("inexpressibleSeries", "Series whose names or labels this format cannot express", Remedy);
    private long _checked;
    private bool _isExact = true;

    /// <summary>Counts the data that a format without histogram support would omit from the given series.</summary>
    public void Count(IEnumerable<ISeriesCursor> series, IExportFormat format, long maxChecked, CancellationToken cancellationToken)
    {
        var samples = new ExportedSeries(SamplesPerRead, withMarkers: true);
        foreach (ISeriesCursor cursor in series)
        {
            var labels = LabelSet.FromTrusted(cursor.Labels);
            if (!format.CanExpress(labels))
            {
                _inexpressible.Add(labels.ToString());
            }

            samples.Begin();
            while (IsWithin(maxChecked, cancellationToken) && samples.MoveNext(cursor.Columns))
            {
                Count(samples.TimestampsNs, samples.Values, format);
            }

            if (cursor.MayHaveHistograms && cursor.Histograms is var histograms && histograms.MoveNext())
            {
                _histograms.Add(labels[LabelNames.MetricName]);
                for (_checked++; IsWithin(maxChecked, cancellationToken) && histograms.MoveNext(); _checked++)
                {
                    _histograms.Count++;
                }
            }
        }
    }

    /// <summary>Counts series that are missing entirely.</summary>
    public void CountInexpressible(IEnumerable<LabelSet> series) => _inexpressible.Add(series.Select(labels => labels.ToString()));

    /// <summary>Adds <see cref="HeaderName"/>, and a <c>Warning</c> for each kind of loss.</summary>
    public void Report(HttpResponse response)
    {
        using var text = new MemoryStream();
        using (var json = new Utf8JsonWriter(text)) // escapes everything that is not ASCII
        {
            json.WriteStartObject();
            json.WriteNumber(_histograms.Member, _histograms.Count);
            json.WriteStartArray("histogramMetrics");
            _histograms.Examples.ToList().ForEach(json.WriteStringValue);
            json.WriteEndArray();
            Omission[] optional = [_inexpressible, .. others];
            foreach (Omission omission in (Omission[])[_truncatedTimestamps, _stalenessMarkers, .. optional.Where(omission => omission.Count > 0)])
            {
                json.WriteNumber(omission.Member, omission.Count);
            }

            json.WriteBoolean("exact", _isExact);
            json.WriteEndObject();
        }

        response.Headers[HeaderName] = System.Text.Encoding.ASCII.GetString(text.ToArray());
        foreach (string warning in Warnings())
        {
            WarningHeader.Add(response, warning);
        }
    }

    /// <summary>A sentence for each kind of loss.</summary>
    public IEnumerable<string> Warnings()
    {
        Omission[] ofSamples = [_histograms, _truncatedTimestamps, _stalenessMarkers];
        foreach (Omission omission in ofSamples.Append(_inexpressible).Concat(others).Where(omission => omission.Count > 0))
        {
            yield return omission.Describe(_isExact || !ofSamples.Contains(omission));
        }

        if (!_isExact)
        {
            yield return $"Only the first {_checked} samples were checked for data that this format omits; add {CountAllName}=true to check all, or {Remedy}";
        }
    }

    private bool IsWithin(long maxChecked, CancellationToken cancellationToken)
    {
        QueryThread.GiveWay(cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        _isExact &= _checked <= maxChecked;
        return _isExact;
    }

    private void Count(ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values, IExportFormat format)
    {
        (long resolutionNs, bool keepsMarkers) = (format.ResolutionNs, format.WritesMarkers);
        _checked += values.Length;
        for (int i = 0; i < values.Length; i++)
        {
            if (!keepsMarkers && StalenessMarker.Is(values[i]))
            {
                _stalenessMarkers.Count++;
            }
            else if (timestampsNs[i] % resolutionNs != 0)
            {
                _truncatedTimestamps.Count++;
            }
        }
    }
}
