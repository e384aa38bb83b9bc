using System.IO.Compression;
using Tsdb.Tool.Http;

namespace Tsdb.Tool.Exporting;

/// <summary>Saves the responses of an export. Used by one caller; <see cref="Bytes"/> may be read concurrently.</summary>
/// <param name="client">The server.</param>
/// <param name="file">The file; compressed when it is called <c>.gz</c>.</param>
internal sealed class ExportDownload(HttpClient client, FileInfo file)
{
    private long _bytes;

    /// <summary>The file that holds the export until it is complete.</summary>
    public FileInfo Part { get; } = new(file.FullName + ".part");

    /// <summary>Bytes received.</summary>
    public long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>Posts a form, and returns the response before its body has arrived.</summary>
    /// <exception cref="HttpRequestException">The response is an error.</exception>
    public async Task<HttpResponseMessage> PostAsync(string path, IEnumerable<KeyValuePair<string, string>> form, CancellationToken cancellationToken)
    {
        using var content = new FormUrlEncodedContent(form);
        HttpResponseMessage response = await ServerConnection.RetryAsync(
            () => client.SendAsync(new(HttpMethod.Post, path) { Content = content }, HttpCompletionOption.ResponseHeadersRead, cancellationToken),
            waitsIfBusy: false,
            cancellationToken);
        await ServerError.ThrowIfFailedAsync(response, cancellationToken);
        return response;
    }

    /// <summary>Posts a form, and appends the response to <paramref name="output"/>.</summary>
    /// <returns>What the server omitted.</returns>
    public async Task<OmittedSamples> AppendAsync(
        Stream output, string path, IEnumerable<KeyValuePair<string, string>> form, CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await PostAsync(path, form, cancellationToken);
        await using Stream body = await response.Content.ReadAsStreamAsync(cancellationToken);

        // Concatenated gzip members decompress as one stream.
        await using Stream? gzip = file.Extension == ".gz" ? new GZipStream(output, CompressionLevel.Fastest, leaveOpen: true) : null;
        byte[] buffer = new byte[128 << 10];
        int read;
        while ((read = await body.ReadAsync(buffer, cancellationToken)) > 0)
        {
            await (gzip ?? output).WriteAsync(buffer.AsMemory(0, read), cancellationToken);
            Interlocked.Add(ref _bytes, read);
        }

        return OmittedSamples.Of(response);
    }

    /// <summary>Gives <see cref="Part"/> its final name.</summary>
    public void Complete() => new FileInfo(Part.FullName).MoveTo(file.FullName, overwrite: true);
}
