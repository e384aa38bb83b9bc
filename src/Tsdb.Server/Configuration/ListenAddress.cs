using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Tsdb.Server.Configuration;

/// <summary>Where the server listens: an address and port, or a Unix socket's path.</summary>
/// <param name="Text">The address as configured.</param>
/// <param name="Address">The address; null for <c>localhost</c> (both loopback addresses) and for a Unix socket.</param>
/// <param name="Port">The TCP port; 0 selects a free port.</param>
/// <param name="SocketPath">The Unix socket's path; null for TCP.</param>
internal sealed record ListenAddress(string Text, IPAddress? Address, int Port, string? SocketPath)
{
    private const string UnixPrefix = "http://unix:";

    /// <summary>True if it is reachable only from the local host.</summary>
    public bool IsLoopback => Address is null || IPAddress.IsLoopback(Address);

    /// <summary>True for an HTTPS address.</summary>
    public bool IsHttps => Text.StartsWith("https:", StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the same address with the next port, or null if there is no next port. Port 0 stays 0.</summary>
    public ListenAddress? Next()
    {
        if (SocketPath is not null || Port == IPEndPoint.MaxPort)
        {
            return null;
        }

        int port = Port == 0 ? 0 : Port + 1;
        return this with { Text = UrlAt(port, IsHttps), Port = port };
    }

    /// <summary>Returns a URL with the host of this TCP address.</summary>
    public string UrlAt(int port, bool isHttps) =>
        (isHttps ? "https://" : "http://") + (Address is null ? $"localhost:{port}" : new IPEndPoint(Address, port).ToString());

    /// <summary>Returns the address to bind. <c>[::]</c> stands for all addresses, also on a kernel without IPv6.</summary>
    public static IPAddress Bindable(IPAddress address) => address.Equals(IPAddress.IPv6Any) && !Socket.OSSupportsIPv6 ? IPAddress.Any : address;

    /// <summary>Reads <c>http://host:port</c>, or https, with an IP address, <c>localhost</c> or <c>*</c> as host, or <c>http://unix:/path</c>.</summary>
    public static bool TryParse(string text, [MaybeNullWhen(false)] out ListenAddress address)
    {
        address = null;
        if (text.StartsWith(UnixPrefix, StringComparison.OrdinalIgnoreCase))
        {
            string path = text[UnixPrefix.Length..];
            address = Path.IsPathRooted(path) ? new ListenAddress(text, null, 0, path) : null;
            return address is not null;
        }

        // Accept a bare host:port, as Prometheus does.
        string complete = !text.Contains("://", StringComparison.Ordinal) && text.LastIndexOf(':') > 0 ? "http://" + text : text;
        string standard = complete.Replace("://*", "://[::]", StringComparison.Ordinal).Replace("://+", "://[::]", StringComparison.Ordinal);
        if (!Uri.TryCreate(standard, UriKind.Absolute, out Uri? url) || url.Scheme is not ("http" or "https")
            || url.PathAndQuery != "/" || url.UserInfo.Length > 0)
        {
            return false;
        }

        bool isLocalhost = url.Host.Equals("localhost", StringComparison.OrdinalIgnoreCase);
        IPAddress? ip = null;
        if (!isLocalhost && !IPAddress.TryParse(url.Host, out ip))
        {
            return false;
        }

        address = new ListenAddress(text, ip, url.Port, null);
        return true;
    }

    /// <summary>Adds this address to Kestrel's listeners.</summary>
    /// <param name="kestrel">The server.</param>
    /// <param name="useTls">Sets up TLS; called for HTTPS addresses.</param>
    /// <param name="useCleartext">Called for the other addresses.</param>
    public void Apply(KestrelServerOptions kestrel, Action<ListenOptions> useTls, Action<ListenOptions>? useCleartext = null)
    {
        Action<ListenOptions> configure = IsHttps ? useTls : useCleartext ?? (_ => { });
        if (SocketPath is not null)
        {
            kestrel.ListenUnixSocket(SocketPath, configure);
        }
        else if (Address is null && Port != 0)
        {
            kestrel.ListenLocalhost(Port, configure);
        }
        else
        {
            // A dynamic port cannot be bound on both loopback addresses, so localhost with port 0 is IPv4 only.
            kestrel.Listen(Bindable(Address ?? IPAddress.Loopback), Port, configure);
        }
    }
}
