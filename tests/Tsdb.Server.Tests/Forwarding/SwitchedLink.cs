using System.IO.Compression;

namespace Tsdb.Server.Tests.Forwarding;

/// <summary>Passes requests to the network while it is up, and records their text.</summary>
internal sealed class SwitchedLink() : DelegatingHandler(new SocketsHttpHandler())
{
    private readonly List<string> _bodies = [];

    public bool IsDown { get; set; }

    public bool IsBusy { get; private set; }

    public IReadOnlyList<string> Bodies
    {
        get
        {
            lock (_bodies)
            {
                return [.. _bodies];
            }
        }
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (IsDown)
        {
            throw new HttpRequestException("The link is down.");
        }

        if (request.Content is null)
        {
            return await base.SendAsync(request, cancellationToken);
        }

        IsBusy = true;
        using var text = new StreamReader(
            new GZipStream(new MemoryStream(await request.Content.ReadAsByteArrayAsync(cancellationToken)), CompressionMode.Decompress));
        string body = await text.ReadToEndAsync(cancellationToken);
        lock (_bodies)
        {
            _bodies.Add(body);
        }

        try
        {
            return await base.SendAsync(request, cancellationToken);
        }
        finally
        {
            IsBusy = false;
        }
    }
}
