using System.Text.Json;
using Tsdb.AspNetCore.Transport;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;

namespace Tsdb.AspNetCore.Endpoints.Export;

/// <summary>Counts the data that a format cannot represent, and reports it in the response headers. Used by one request.</summary>
/// <remarks>
/// Headers precede the body, and HTTP/1.1 clients do not read trailers, so the series are read once before the export. Unless the client requests exact
/// counts, that pass checks a bounded number of samples and then only looks for series with histograms.
/// </remarks>
internal sealed class ExportLosses
{
    /// <summary>The parameter that requests exact counts.</summary>
    public const string CountAllName = "count_omitted";

    /// <summary>The header with the counts, as JSON.</summary>
    public const string HeaderName = "X-Tsdb-Omitted";

    /// <summary>The samples that are checked by default: a few milliseconds of work.</summary>
    public const int DefaultMaxChecked = 250_000;

    private const int SamplesPerRead = 4096;
    private const int MaxMetrics = 5;
    private const int MaxMetricLength = 80; // proxies limit the size of headers
    private const string Remedy = "use /api/v1/export?lossless=true";

    private readonly SortedSet<string> _histogramMetrics = new(StringComparer.Ordinal);
    private long _checked;
    private long _histograms;
    private long _truncatedTimestamps;
    private long _stalenessMarkers;
    private bool _isExact = true;

    /// <summary>Counts the data that a writer without histogram support would omit from the given series.</summary>
    public void Count(IEnumerable<ISeriesCursor> series, ISampleWriter writer, long maxChecked, CancellationToken cancellationToken)
    {
        var samples = new ExportedSeries(SamplesPerRead, withMarkers: true);
        foreach (ISeriesCursor cursor in series)
        {
            samples.Begin();
            while (IsWithin(maxChecked, cancellationToken) && samples.MoveNext(cursor.Columns))
            {
                Count(samples.TimestampsNs, samples.Values, writer.ResolutionNs, writer.WritesMarkers);
            }

            if (cursor.MayHaveHistograms && cursor.Histograms is var histograms && histograms.MoveNext())
            {
                AddHistogramMetric(LabelSet.FromTrusted(cursor.Labels)[LabelNames.MetricName]);
                do
                {
                    _histograms++;
                    _checked++;
                }
                while (IsWithin(maxChecked, cancellationToken) && histograms.MoveNext());
            }
        }
    }

    /// <summary>Adds <see cref="HeaderName"/>, and a <c>Warning</c> for each kind of loss.</summary>
    public void Report(HttpResponse response)
    {
        using var text = new MemoryStream();
        using (var json = new Utf8JsonWriter(text)) // escapes everything that is not ASCII
        {
            json.WriteStartObject();
            json.WriteNumber("histograms", _histograms);
            json.WriteStartArray("histogramMetrics");
            _histogramMetrics.ToList().ForEach(json.WriteStringValue);
            json.WriteEndArray();
            json.WriteNumber("truncatedTimestamps", _truncatedTimestamps);
            json.WriteNumber("stalenessMarkers", _stalenessMarkers);
            json.WriteBoolean("exact", _isExact);
            json.WriteEndObject();
        }

        response.Headers[HeaderName] = System.Text.Encoding.ASCII.GetString(text.ToArray());
        foreach (string warning in Warnings())
        {
            WarningHeader.Add(response, warning);
        }
    }

    private IEnumerable<string> Warnings()
    {
        string atLeast = _isExact ? "" : "at least ";
        if (_histograms > 0)
        {
            yield return $"Native histogram samples omitted: {atLeast}{_histograms}; {Remedy}. Metrics include: {string.Join(", ", _histogramMetrics)}";
        }

        if (_truncatedTimestamps > 0)
        {
            yield return $"Timestamps truncated: {atLeast}{_truncatedTimestamps}; {Remedy}";
        }

        if (_stalenessMarkers > 0)
        {
            yield return $"Staleness markers omitted: {atLeast}{_stalenessMarkers}; {Remedy}";
        }

        if (!_isExact)
        {
            yield return $"Only the first {_checked} samples were checked for data that this format omits; add {CountAllName}=true to check all, or {Remedy}";
        }
    }

    private bool IsWithin(long maxChecked, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        _isExact &= _checked <= maxChecked;
        return _isExact;
    }

    private void Count(ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values, long resolutionNs, bool keepsMarkers)
    {
        _checked += values.Length;
        for (int i = 0; i < values.Length; i++)
        {
            if (!keepsMarkers && StalenessMarker.Is(values[i]))
            {
                _stalenessMarkers++;
            }
            else if (timestampsNs[i] % resolutionNs != 0)
            {
                _truncatedTimestamps++;
            }
        }
    }

    private void AddHistogramMetric(string metric)
    {
        if (_histogramMetrics.Count < MaxMetrics)
        {
            _histogramMetrics.Add(string.Concat(metric.EnumerateRunes().Take(MaxMetricLength)));
        }
    }
}
