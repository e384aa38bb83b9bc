namespace Tsdb.ObjectStorage;

/// <summary>Prepares responses for the SDK.</summary>
/// <param name="transport">Sends the requests; owned from now on.</param>
internal sealed class S3ResponseHandler(HttpMessageHandler transport) : DelegatingHandler(transport)
{
    private const int MaxDocumentBytes = 64 << 20; // a page of a listing has about 1 MB

    /// <inheritdoc/>
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        HttpResponseMessage response = await base.SendAsync(request, cancellationToken);

        // The SDK would compare it with the content's MD5, which it need not be for an encrypted object. Our formats have their own checksums.
        response.Headers.Remove("ETag");
        if (response.IsSuccessStatusCode && request.Method == HttpMethod.Get && !request.RequestUri!.Query.Contains("list-type=", StringComparison.Ordinal))
        {
            return response;
        }

        try
        {
            // The SDK parses everything but an object with synchronous reads, which would hold a pool thread and ignore cancellation.
            await response.Content.LoadIntoBufferAsync(MaxDocumentBytes, cancellationToken);
            return response;
        }
        catch
        {
            response.Dispose();
            throw;
        }
    }
}
