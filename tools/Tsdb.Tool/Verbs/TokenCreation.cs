using System.Net;
using System.Text.Json;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Tool.Http;

namespace Tsdb.Tool.Verbs;

/// <summary>Requests a new token, and supplies the <see cref="BootstrapSecret"/> when a server on this machine needs it for the first one.</summary>
internal static class TokenCreation
{
    /// <summary>Returns the member "data" of the response.</summary>
    /// <exception cref="HttpRequestException">The server rejects the request, or the secret cannot be read.</exception>
    public static async Task<JsonElement> RequestAsync(Uri server, string path, CancellationToken cancellationToken)
    {
        using HttpClient client = ServerConnection.Open(server, ServerConnection.DefaultTimeout);
        var target = new Uri(path, UriKind.Relative);
        using HttpResponseMessage response = await client.PostAsync(target, content: null, cancellationToken);
        if (!server.IsLoopback || response.StatusCode != HttpStatusCode.Forbidden
            || !response.Headers.TryGetValues(BootstrapSecret.PathHeader, out IEnumerable<string>? files))
        {
            return await ServerConnection.ReadAsync(response, cancellationToken);
        }

        client.DefaultRequestHeaders.Add(BootstrapSecret.Header, ReadSecret(Uri.UnescapeDataString(files.First())));
        using HttpResponseMessage second = await client.PostAsync(target, content: null, cancellationToken);
        return await ServerConnection.ReadAsync(second, cancellationToken);
    }

    // The server names the file, so nothing but a bootstrap secret may be sent from it.
    private static string ReadSecret(string path)
    {
        try
        {
            string text = Path.GetFileName(path) == BootstrapSecret.FileName ? File.ReadLines(path).FirstOrDefault("") : "";
            return text.StartsWith(BootstrapSecret.Prefix, StringComparison.Ordinal)
                ? text
                : throw new HttpRequestException($"The server requested the content of {path}, which is not a bootstrap secret.");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new HttpRequestException(
                $"The first token needs the bootstrap secret, which cannot be read: {error.Message} " +
                "Run this command on the server's machine or in its container, as root or as the server's user.",
                error);
        }
    }
}
