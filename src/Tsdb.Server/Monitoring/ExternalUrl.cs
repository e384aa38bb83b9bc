using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Monitoring;

/// <summary>The URL at which users reach this server. Valid once the server listens.</summary>
internal sealed class ExternalUrl(ServerOptions options, IServer server)
{
    /// <summary>The URL, without a final slash.</summary>
    public string Text => Value.AbsoluteUri.TrimEnd('/');

    /// <summary>The TCP addresses that the server listens on.</summary>
    public IEnumerable<Uri> Listening => server.Features.Get<IServerAddressesFeature>()!.Addresses
        .Select(address => Uri.TryCreate(address, UriKind.Absolute, out Uri? url) ? url : null).OfType<Uri>().Where(url => url.Host != "unix");

    private Uri Value => options.Monitoring.ExternalUrl ?? Of(Listening.OrderBy(url => url.IsLoopback).FirstOrDefault() ?? new Uri("http://localhost"));

    /// <summary>Rewrites a target's loopback URL so that a browser on another machine can follow it.</summary>
    public string Globalize(string target)
    {
        if (!Uri.TryCreate(target, UriKind.Absolute, out Uri? url) || !url.IsLoopback)
        {
            return target;
        }

        string host = options.Monitoring.ExternalUrl?.Host ?? Environment.MachineName.ToLowerInvariant();
        string origin = Listening.Any(own => own.Port == url.Port) ? Value.GetLeftPart(UriPartial.Authority) : $"{url.Scheme}://{host}:{url.Port}";
        return origin + url.PathAndQuery;
    }

    // The name of the machine leads to the server only if that listens on all of its addresses.
    private Uri Of(Uri listening) => new UriBuilder(listening)
    {
        Host = listening.Host is "0.0.0.0" or "[::]" ? Environment.MachineName : listening.Host,
        Path = options.Http.PathPrefix,
    }.Uri;
}
