using System.Globalization;
using Tsdb.Embedded.Configuration;

namespace Tsdb.Server.Configuration;

/// <summary>The settings of how the limits of tenants are enforced.</summary>
internal static class TenantSettings
{
    public static Setting<int> RateLimitStatus { get; } = new(
        "Write:RateLimitStatus", "STATUS", "429 or 503", "503",
        "Status of a write beyond a tenant's `samples_per_second`. Prometheus and Telegraf retry 503, but drop the samples after 429.")
    {
        Default = StatusCodes.Status503ServiceUnavailable,
        Parse = (string text, out int value) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out value)
            && value is StatusCodes.Status429TooManyRequests or StatusCodes.Status503ServiceUnavailable,
    };
}
