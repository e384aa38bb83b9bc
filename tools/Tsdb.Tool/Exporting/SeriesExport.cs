using System.Text.Json;
using Tsdb.Import.JsonLines;
using Tsdb.Tool.Http;

namespace Tsdb.Tool.Exporting;

/// <summary>
/// Exports series to a file in batches of metrics. It writes to a <c>.part</c> file and resumes after the last complete batch. Used by one caller; the counts
/// may be read concurrently.
/// </summary>
/// <param name="client">The server.</param>
/// <param name="request">What to export.</param>
/// <param name="file">The file; compressed when it is called <c>.gz</c>.</param>
internal sealed class SeriesExport(HttpClient client, ExportRequest request, FileInfo file)
{
    private const int MetricsPerRequest = 20; // the most work repeated after an interruption

    private readonly ExportDownload _download = new(client, file);
    private readonly FileInfo _progressFile = new(file.FullName + ".part.mark");
    private int _done;
    private int _total;

    /// <summary>Metrics to export.</summary>
    public int Total => Volatile.Read(ref _total);

    /// <summary>Metrics that are in the file.</summary>
    public int Done => Volatile.Read(ref _done);

    /// <summary>Identifies the tenant, so that another tenant's export is not resumed.</summary>
    public string Caller { get; init; } = "";

    /// <summary>Bytes received.</summary>
    public long Bytes => _download.Bytes;

    /// <summary>Exports everything.</summary>
    /// <returns>What the format could not hold.</returns>
    /// <exception cref="IOException">A network or disk error. Running it again resumes.</exception>
    public async Task<OmittedSamples> RunAsync(CancellationToken cancellationToken)
    {
        string identity = JsonSerializer.Serialize(new { client.BaseAddress, Caller, request.Selectors, request.TypedTimes, request.Format });
        identity += request.HasTyped ? TypedLine.Column : "";
        identity += request.Database is null ? "" : $" db={request.Database}";
        ExportProgress? saved = _download.Part.Exists ? ExportProgress.Read(_progressFile, identity) : null;
        ExportRequest effective = saved is null ? request : request with { Start = saved.Start, End = saved.End };
        string[] metrics = await ListAsync("api/v1/label/__name__/values", effective, cancellationToken);
        Volatile.Write(ref _total, metrics.Length);
        ExportProgress progress = saved ?? new ExportProgress(identity, 0, null, request.Start, request.End, await ColumnsAsync(effective, cancellationToken));
        string[] remaining = progress.LastMetric is { } last ? [.. metrics.Where(metric => string.CompareOrdinal(metric, last) > 0)] : metrics;
        Volatile.Write(ref _done, metrics.Length - remaining.Length);
        await using (Stream output = _download.Part.Open(FileMode.OpenOrCreate, FileAccess.Write))
        {
            output.SetLength(progress.LengthBytes);
            output.Seek(0, SeekOrigin.End);
            if (request.HasTyped && progress.LengthBytes == 0)
            {
                // The schema must come first, and the names of strings are not among the metrics.
                await AppendAsync(output, [.. effective.Parameters([]), new("typed", "only")], progress, cancellationToken);
                progress = progress with { LengthBytes = output.Length };
            }

            foreach (string[] batch in remaining.Chunk(MetricsPerRequest))
            {
                OmittedSamples omitted = await AppendAsync(output, effective.Parameters(batch), progress, cancellationToken);
                await output.FlushAsync(cancellationToken);
                progress = progress with { LengthBytes = output.Length, LastMetric = batch[^1], Omitted = progress.Omitted.Plus(omitted) };
                progress.Write(_progressFile);
                Interlocked.Add(ref _done, batch.Length);
            }
        }

        _download.Complete();
        _progressFile.Delete();
        return progress.Omitted;
    }

    private Task<OmittedSamples> AppendAsync(
        Stream output, IEnumerable<KeyValuePair<string, string>> selection, ExportProgress progress, CancellationToken cancellationToken)
    {
        KeyValuePair<string, string>[] options = request.Format switch
        {
            ExportFormat.Lossless => [new("lossless", "true")],
            ExportFormat.Csv =>
            [
                new("count_omitted", "true"), new("spreadsheet", "true"), new("format", progress.Columns!),
                new("header", progress.LengthBytes == 0 ? "true" : "false"),
            ],
            _ => [new("count_omitted", "true"), new("stale_as_null", "true")],
        };
        string path = request.Format == ExportFormat.Csv ? "api/v1/export/csv" : "api/v1/export";
        return _download.AppendAsync(output, path, [.. selection, .. options], cancellationToken);
    }

    private async Task<string?> ColumnsAsync(ExportRequest effective, CancellationToken cancellationToken)
    {
        if (effective.Format != ExportFormat.Csv)
        {
            return null;
        }

        string[] labels = await ListAsync("api/v1/labels", effective, cancellationToken);
        return labels.FirstOrDefault(label => label.Contains(',', StringComparison.Ordinal)) is { } ambiguous
            ? throw new FormatException($"The label name \"{ambiguous}\" contains a comma and cannot be a CSV column: use --format json.")
            : string.Join(',', [.. labels, "__value__", "__timestamp__:rfc3339"]) + (effective.HasTyped ? $",{TypedLine.Column}" : "");
    }

    private async Task<string[]> ListAsync(string path, ExportRequest effective, CancellationToken cancellationToken)
    {
        string query = string.Join('&', effective.Parameters([]).Select(pair => $"{Uri.EscapeDataString(pair.Key)}={Uri.EscapeDataString(pair.Value)}"));
        using HttpResponseMessage response = await ServerConnection.RetryAsync(
            () => client.GetAsync(new Uri($"{path}?{query}", UriKind.Relative), cancellationToken), waitsIfBusy: false, cancellationToken);
        await ServerError.ThrowIfFailedAsync(response, cancellationToken);
        JsonElement body = await response.Content.ReadFromJsonAsync<JsonElement>(cancellationToken);
        return [.. body.GetProperty("data").EnumerateArray().Select(name => name.GetString()!).Order(StringComparer.Ordinal)];
    }
}
