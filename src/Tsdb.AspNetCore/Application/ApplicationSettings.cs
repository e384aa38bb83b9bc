using Tsdb.AspNetCore.Configuration;
using Tsdb.Embedded;
using Tsdb.Query;

namespace Tsdb.AspNetCore.Application;

/// <summary>Reads the limits of the endpoints from the section <c>Tsdb</c> of an application's configuration, under their names in the server.</summary>
internal sealed class ApplicationSettings(IConfiguration configuration) : ISettingReader
{
    // The others are options of the database, or belong to the application's web server.
    private static readonly Setting[] Supported =
    [
        HttpSettings.MaxConnections, HttpSettings.MaxRequestBytes, HttpSettings.TrustedOrigins, MemorySettings.MaxTotalRequestBytes,
        QuerySettings.MaxConcurrency, QuerySettings.QueueLength, QuerySettings.SlowLogThreshold, QuerySettings.LogFile,
        WriteSettings.AllowWeakerDurability, WriteSettings.DetectPrecision, WriteSettings.MaxLineProtocolBytes, WriteSettings.MaxRemoteWriteBytes,
        WriteSettings.MaxOtlpBytes, .. StreamSettings.All, .. DashboardSettings.All,
    ];

    /// <summary>Combines the configuration with the options of the database.</summary>
    /// <exception cref="InvalidOperationException">A setting is invalid, or has no effect in an application.</exception>
    public EndpointOptions Read(TimeSeriesDatabaseOptions database)
    {
        QueryEngineOptions engine = database.Query;
        return new EndpointOptions
        {
            IsApplication = true,
            DataDirectory = database.DataDirectory,
            Storage = database.Storage,
            Http = HttpOptions.Read(this),
            Stream = StreamOptions.Read(this),
            DashboardsDirectory = DashboardSettings.ReadDirectory(this),
            Write = WriteOptions.Read(this) with { Durability = database.Durability, Lines = database.LineProtocol },
            Query = QueryOptions.Read(this) with
            {
                Timeout = engine.Timeout,
                LookbackDelta = engine.Lookback,
                MaxSamples = engine.MaxSamplesPerQuery,
                MaxPointsPerSeries = engine.MaxPointsPerSeries,
                MaxBytes = engine.MaxBytesPerQuery,
                Features = engine.Features,
                Syntax = engine.Syntax,
            },
        };
    }

    /// <inheritdoc/>
    public T Get<T>(Setting<T> setting) => GetAll(setting) switch
    {
        [] => setting.Default,
        [var value] => value,
        var values => throw new InvalidOperationException($"{Setting.Section}:{setting.Key} takes one value, but has {values.Count}."),
    };

    /// <inheritdoc/>
    public IReadOnlyList<T> GetAll<T>(Setting<T> setting)
    {
        IConfigurationSection section = configuration.GetSection($"{Setting.Section}:{setting.Key}");
        if (section.Exists() && !Supported.Contains(setting))
        {
            throw new InvalidOperationException($"{section.Path} has no effect in an application. Set the options of the database in AddTimeSeriesDatabase.");
        }

        return [.. section.GetChildren().Prepend(section).Where(item => item.Value is { Length: > 0 }).Select(Parse).Where(value => value is not null)];

        T Parse(IConfigurationSection item)
        {
            string detail = "";
            try
            {
                if (setting.Parse(item.Value!, out T value))
                {
                    return value;
                }
            }
            catch (FormatException error)
            {
                detail = $" ({error.Message})";
            }

            throw new InvalidOperationException($"{item.Path} is \"{item.Value}\", but must be {setting.Range}{detail}.");
        }
    }
}
