using System.Net;

namespace Tsdb.Tool.Http;

/// <summary>Fails a request that gets a web page with a status that callers take for the server's verdict, as a sign-in page has.</summary>
internal sealed class PageGuard(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    /// <inheritdoc/>
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        HttpResponseMessage response = await base.SendAsync(request, cancellationToken);
        if (!ServerError.IsPage(response) || !(response.IsSuccessStatusCode || response.StatusCode == HttpStatusCode.BadRequest))
        {
            return response;
        }

        using (response)
        {
            throw (await ServerError.ReadAsync(response, cancellationToken)).ToException();
        }
    }
}
