namespace Tsdb.Server.Transport;

/// <summary>Avoids creating an activity and a log scope for requests that are not logged, which costs 5% of the smallest queries.</summary>
internal static class UnloggedRequests
{
    /// <summary>The host's log category. It logs requests at <see cref="LogLevel.Information"/>, but does the setup if any level is enabled.</summary>
    public const string Category = "Microsoft.AspNetCore.Hosting.Diagnostics";

    /// <summary>Disables the category if requests are not logged. Provider-specific rules, such as the console's, still take precedence.</summary>
    public static void DisableHostDiagnostics(LoggerFilterOptions options)
    {
        LoggerFilterRule? effective = options.Rules
            .Where(rule => rule.ProviderName is null && Category.StartsWith(rule.CategoryName ?? "", StringComparison.OrdinalIgnoreCase))
            .OrderBy(rule => rule.CategoryName?.Length ?? 0)
            .LastOrDefault();
        if (effective?.LogLevel > LogLevel.Information)
        {
            options.Rules.Add(new LoggerFilterRule(null, Category, LogLevel.None, null));
        }
    }
}
