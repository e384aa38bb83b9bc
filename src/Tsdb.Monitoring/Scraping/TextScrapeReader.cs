using Tsdb.Import.Exposition;
using Tsdb.Model.Metadata;
using Tsdb.Model.Text;
using Tsdb.Model.Time;
using Tsdb.Monitoring.Configuration;

namespace Tsdb.Monitoring.Scraping;

/// <summary>Reads a body in the Prometheus text format or in OpenMetrics. Single use.</summary>
/// <param name="job">The job.</param>
/// <param name="samples">Receives the samples.</param>
/// <param name="families">Receives the metadata.</param>
/// <param name="isOpenMetrics">True for OpenMetrics.</param>
internal sealed class TextScrapeReader(ScrapeConfig job, ScrapedSamples samples, TargetMetadata families, bool isOpenMetrics)
{
    private const int MaxExcerptBytes = 200;
    private const int MaxInvalidLines = 1000; // beyond which the body is hardly metrics
    private const int MaxJoinedBytes = 2 << 20; // bounds the search for a closing quote

    private readonly MetadataLine _metadata = new(families.Add);
    private readonly SampleNumbers _numbers = new(new SeriesLabels(samples.Labeler), isScrape: true);
    private readonly ClassicHistograms? _classic = job.Settings.ConvertsClassicHistograms ? new ClassicHistograms(job, samples) : null;
    private bool _hasEnded;

    /// <summary>Reads a body.</summary>
    /// <param name="body">The body.</param>
    /// <param name="skipsInvalid">True to continue after an invalid line.</param>
    /// <returns>The error of the first invalid line; null if there was none.</returns>
    /// <exception cref="ScrapeException">The scrape fails.</exception>
    public string? Read(ReadOnlySpan<byte> body, bool skipsInvalid)
    {
        body = body.StartsWith("\uFEFF"u8) ? body[3..] : body;
        (string? first, int invalid, bool isEmpty) = (null, 0, body.IsEmpty);
        for (int number = 1; body is [not 0, ..]; number++) // as in Prometheus, a line that starts with NUL ends the body
        {
            ReadOnlySpan<byte> line = body.IndexOf((byte)'\n') is >= 0 and int end ? body[..end] : body;
            string? fault = ReadLine(line);
            if (fault is not null && MeasureJoined(body) is var joined && joined > line.Length && ReadLine(body[..joined]) is null)
            {
                line = body[..joined]; // the exporter does not escape line feeds
                number += line.Count((byte)'\n');
            }
            else if (fault is not null && !IsHelp(line))
            {
                string excerpt = VisibleText.Of(System.Text.Encoding.UTF8.GetString(line[..Math.Min(line.Length, MaxExcerptBytes)]));
                first ??= $"line {number}: {fault}: {excerpt}";
                invalid = skipsInvalid && invalid < MaxInvalidLines ? invalid + 1 : throw new ScrapeException(first);
            }

            body = body[Math.Min(line.Length + 1, body.Length)..];
        }

        _metadata.Flush();
        _classic?.Flush();
        return isOpenMetrics && !_hasEnded && !isEmpty ? throw new ScrapeException("the body does not end with # EOF, and may be truncated")
            : invalid > 1 ? $"{first} (and {invalid - 1} more invalid lines)"
            : first;
    }

    // The length of the first line, if line feeds in quotes do not end it; 0 if a quote stays open.
    private static int MeasureJoined(ReadOnlySpan<byte> body)
    {
        var cursor = new ExpositionCursor(body[..Math.Min(body.Length, MaxJoinedBytes)], isStrict: false);
        while (cursor.Rest.IndexOfAny((byte)'"', (byte)'\n') is >= 0 and int next)
        {
            cursor.Position += next;
            if (!cursor.TryTakeQuoted(out _))
            {
                return cursor.Rest[0] == '"' ? 0 : cursor.Position;
            }
        }

        return body.Length <= MaxJoinedBytes ? body.Length : 0;
    }

    // The length of the series. In the text format, a value with a sign or a point needs no space after the name.
    private static int Measure(ReadOnlySpan<byte> line)
    {
        int length = SeriesLabels.Measure(line);
        var cursor = new ExpositionCursor(line[..length], isStrict: false);
        return cursor.TryTakeName(isMetric: true, out _) && ExpositionText.TryReadNumber(cursor.Rest, out _) ? cursor.Position : length;
    }

    private static bool IsHelp(ReadOnlySpan<byte> line) => line.TrimStart(" \t"u8) is [(byte)'#', .. var rest] && rest.TrimStart(" \t"u8).StartsWith("HELP"u8);

    // Returns why the line is invalid; null if it is valid.
    private string? ReadLine(ReadOnlySpan<byte> line)
    {
        line = line is [.. var text, (byte)'\r'] ? text : line;
        var cursor = new ExpositionCursor(line, isOpenMetrics);
        cursor.SkipSpace();
        if (cursor.IsAtEnd || _hasEnded)
        {
            return cursor.IsAtEnd ? null : "unexpected data after # EOF";
        }

        if (!cursor.TryTake((byte)'#'))
        {
            return ReadSample(cursor.Rest);
        }

        _classic?.Flush();
        _hasEnded = isOpenMetrics && line.SequenceEqual("# EOF"u8);
        return _hasEnded || _metadata.TryRead(ref cursor, isOpenMetrics, isStrict: isOpenMetrics) ? null : _metadata.Fault;
    }

    private string? ReadSample(ReadOnlySpan<byte> line)
    {
        ClassicHistograms? classic = _metadata.Type == MetricType.Histogram ? _classic : null;
        int entry = classic is null ? samples.Cache.FindExpected(line) : -1;
        int length = entry >= 0 ? samples.Cache.Entries[entry].Length : Measure(line);
        double value = 0;
        if (length == 0 || !_numbers.TryRead(line, length, isOpenMetrics, out value))
        {
            return length == 0 ? "expected a metric name" : _numbers.Fault;
        }

        if (isOpenMetrics && samples.Starts is { } starts && _metadata.IsCreationTime(line[..length]))
        {
            long? ownNs = job.HonorsTimestamps ? _numbers.TimestampNs : null;
            starts.Add(line[..length], long.CreateSaturating(Math.Round(value * 1000)), ownNs ?? samples.TimestampNs);
            return null;
        }

        try
        {
            if (classic?.Add(_metadata.Family, line[..length], _numbers.TimestampNs, value) == true && !job.Settings.AlwaysScrapesClassicHistograms)
            {
                return null;
            }

            entry = entry >= 0 ? entry : samples.EntryOf(line[..length], isOpenMetrics, _metadata.LastType);
        }
        catch (FormatException error)
        {
            return error.Message;
        }

        if (samples.Add(entry, _numbers.TimestampNs, value) && _numbers.Exemplar is { } exemplar
            && _numbers.ExemplarLabels.TryFinish(out ReadOnlySpan<byte> labels))
        {
            samples.AddExemplar(labels, exemplar.TimestampMs is { } timestampMs ? Timestamps.FromMilliseconds(timestampMs) : null, exemplar.Value);
        }

        return null;
    }
}
