namespace Tsdb.Embedded.Forwarding;

/// <summary>Where the data of a sender ends up. Of several routes, the highest value counts.</summary>
internal enum RouteEnd
{
    /// <summary>It does not return to the sender.</summary>
    Elsewhere,

    /// <summary>A server on the way did not answer.</summary>
    Unknown,

    /// <summary>It returns to the sender.</summary>
    Cycle,
}

/// <summary>An empty write that each server passes on as it would pass on data, to find out whether data returns (docs/decisions/0133).</summary>
/// <remarks>Its header has <c>all</c> or <c>some</c>, and the senders. That of its response has a <see cref="RouteEnd"/>.</remarks>
/// <param name="Senders">The IDs of the senders that it has passed, starting with its origin.</param>
/// <param name="IsSelective">True if one of them sends only some series.</param>
internal sealed record RouteProbe(string[] Senders, bool IsSelective)
{
    public const string Header = "X-Tsdb-Route";
    public const int IdLength = 16;

    private const int MaxSenders = 32;

    /// <summary>How long a server waits for the next one. The origin's data waits as long if a link further on is dead.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>Returns null unless the value is a valid probe.</summary>
    public static RouteProbe? Read(string? value) =>
        value?.Split(' ') is [("all" or "some") and var series, .. { Length: > 0 and <= MaxSenders } senders]
        && Array.TrueForAll(senders, id => id.Length == IdLength && id.All(char.IsAsciiHexDigit))
            ? new RouteProbe(senders, IsSelective: series == "some")
            : null;

    /// <summary>Reads the response to a probe. Another program has no header, and is taken for the end of the route.</summary>
    public static RouteEnd EndOf(HttpResponseMessage response)
    {
        if (response.Headers.TryGetValues(Header, out IEnumerable<string>? values) && Enum.TryParse(values.First(), out RouteEnd end))
        {
            return end;
        }

        return response.IsSuccessStatusCode ? RouteEnd.Elsewhere : RouteEnd.Unknown;
    }

    /// <summary>Returns the end of the route if the probe has passed a sender before; otherwise null. Only a cycle with its origin counts.</summary>
    public RouteEnd? EndAt(string sender) => Array.IndexOf(Senders, sender) switch
    {
        < 0 => null,
        0 => RouteEnd.Cycle,
        _ => RouteEnd.Elsewhere,
    };

    public RouteProbe Through(string sender, bool isSelective) => new([.. Senders, sender], IsSelective || isSelective);

    /// <summary>The value of its header.</summary>
    public override string ToString() => $"{(IsSelective ? "some" : "all")} {string.Join(' ', Senders)}";
}
