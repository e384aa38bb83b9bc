using Tsdb.AspNetCore.Configuration;
using Tsdb.Embedded.Configuration;
using Tsdb.Model.Writing;

namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>The <c>durability=</c> parameter of all write endpoints.</summary>
internal static class DurabilityParameter
{
    /// <summary>Returns the requested durability, or the configured default.</summary>
    /// <exception cref="RequestException">The value is invalid, or weaker than the server allows.</exception>
    public static Durability Read(HttpRequest request, WriteOptions options)
    {
        string? text = request.Query["durability"];
        if (string.IsNullOrEmpty(text))
        {
            return options.Durability;
        }

        Durability requested = text switch
        {
            "always" => Durability.Always,
            "interval" => Durability.Interval,
            "os" => Durability.Os,
            _ => throw RequestException.InvalidParameter("durability", $"expected always, interval or os, got \"{text}\""),
        };

        // The enumeration is ordered: strongest first.
        return requested <= options.Durability || options.AllowWeakerDurability
            ? requested
            : throw RequestException.InvalidParameter(
                "durability",
                $"{text} is weaker than the server's {options.Durability.ToString().ToLowerInvariant()}; " +
                $"enable {WriteSettings.AllowWeakerDurability.Key} to allow it");
    }
}
