using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Tsdb.Embedded.Configuration;
using Tsdb.Storage.Files;

namespace Tsdb.Embedded.DependencyInjection;

/// <summary>Applies a host's services, configuration and content root to the options of its database, and reports the keys that have no effect.</summary>
internal sealed partial class DatabaseConfiguration(
    ConfigurationReader reader, ILoggerFactory? logging = null, TimeProvider? time = null, IHostEnvironment? environment = null)
    : IConfigureOptions<TimeSeriesDatabaseOptions>
{
    private readonly DeferringReader _values = new(reader);
    private readonly ILogger _log = logging?.CreateLogger<DatabaseConfiguration>() ?? NullLogger<DatabaseConfiguration>.Instance;

    private List<(Setting Setting, Action<TimeSeriesDatabaseOptions> Apply)> Bindings => field ??= DatabaseBindings.Read(_values);

    /// <inheritdoc/>
    public void Configure(TimeSeriesDatabaseOptions options)
    {
        options.TimeProvider = time ?? options.TimeProvider;
        options.LoggerFactory = logging ?? options.LoggerFactory;
        Bindings.ForEach(binding => binding.Apply(options));
    }

    /// <summary>Returns the options to open the database with, after all code has configured them. Reports the keys that the code overrides.</summary>
    /// <exception cref="InvalidOperationException">A key has an invalid value, and no code overrides it.</exception>
    public TimeSeriesDatabaseOptions Complete(TimeSeriesDatabaseOptions options)
    {
        foreach ((Setting setting, Action<TimeSeriesDatabaseOptions> apply) in Bindings)
        {
            TimeSeriesDatabaseOptions configured = options with { };
            apply(configured);
            if (configured != options)
            {
                LogOverridden(_log, ConfigurationReader.KeyOf(setting));
            }

            if (_values.Errors.TryGetValue(setting, out string? error))
            {
                reader.Ignore(configured != options ? setting : throw new InvalidOperationException(error)); // the routes read some of these keys too
            }
        }

        return options with { DataDirectory = Locate(options) };
    }

    /// <summary>Reports the keys that nothing has read. Call it once the routes are mapped, because they read keys too.</summary>
    public void ReportUnreadKeys()
    {
        foreach (string key in reader.UnreadKeys)
        {
            LogUnread(_log, key, key.Equals(ConfigurationReader.KeyOf(StorageSettings.RetentionBytes), StringComparison.OrdinalIgnoreCase)
                ? "it deletes data, and may be meant for a server, so it must be set in AddTimeSeriesDatabase"
                : "it is misspelled, or it is a setting of the server, or of MapTsdb, which was not called");
        }
    }

    // Releases up to 0.3.0 used the working directory. A database under the content root wins only over a directory there that holds none.
    private string Locate(TimeSeriesDatabaseOptions options)
    {
        string path = options.DataDirectory;
        if (environment?.ContentRootPath is not { Length: > 0 } root || string.IsNullOrWhiteSpace(path) || Path.IsPathRooted(path))
        {
            return path;
        }

        (string regular, string former) = (Path.GetFullPath(Path.Combine(root, path)), Path.GetFullPath(path));
        if (former == regular || !options.FileSystem.DirectoryExists(path) || (IsDatabase(regular) && !IsDatabase(path)))
        {
            return regular;
        }

        LogFormerDirectory(_log, former, regular);
        return former;

        bool IsDatabase(string directory) => options.FileSystem.DirectoryExists(new DataDirectory(directory).Wal);
    }

    [LoggerMessage(1, LogLevel.Warning, "The setting {Key} has no effect: {Reason}")]
    private static partial void LogUnread(ILogger logger, string key, string reason);

    [LoggerMessage(2, LogLevel.Warning, "The setting {Key} has no effect: code that configures TimeSeriesDatabaseOptions overrides it")]
    private static partial void LogOverridden(ILogger logger, string key);

    [LoggerMessage(3, LogLevel.Information, "Using the data directory {Directory}, which exists in the working directory, instead of {Regular}")]
    private static partial void LogFormerDirectory(ILogger logger, string directory, string regular);
}
