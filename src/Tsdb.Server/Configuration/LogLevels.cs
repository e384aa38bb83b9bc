using Tsdb.Embedded.Configuration;

namespace Tsdb.Server.Configuration;

/// <summary>Validates the framework's <c>Logging</c> section, where an error would otherwise abort startup with a stack trace.</summary>
internal static class LogLevels
{
    /// <summary>Checks that every log level is valid.</summary>
    /// <exception cref="SettingException">A level is unknown.</exception>
    public static void Check(IConfiguration configuration)
    {
        foreach ((string key, string? value) in configuration.GetSection("Logging").AsEnumerable())
        {
            if (key.Contains(":LogLevel:", StringComparison.OrdinalIgnoreCase)
                && !string.IsNullOrEmpty(value) && !Enum.TryParse<LogLevel>(value, ignoreCase: true, out _))
            {
                string names = string.Join(", ", Enum.GetNames<LogLevel>());
                throw new SettingException($"{key} is \"{value}\", but must be one of {names}.");
            }
        }
    }
}
