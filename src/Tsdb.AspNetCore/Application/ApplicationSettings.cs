using Tsdb.AspNetCore.Configuration;
using Tsdb.Embedded;
using Tsdb.Embedded.Configuration;
using Tsdb.Model.Placement;

namespace Tsdb.AspNetCore.Application;

/// <summary>Reads the limits of the endpoints from the section <c>Tsdb</c> of an application's configuration, under their names in the server.</summary>
internal static class ApplicationSettings
{
    private static readonly Setting[] OfWebServer = [HttpSettings.ShutdownTimeout, HttpSettings.AllowedOrigin, HttpSettings.PathPrefix];
    private static readonly Setting<long>[] OfBufferedBodies = [HttpSettings.MaxRequestBytes, WriteSettings.MaxRemoteWriteBytes, WriteSettings.MaxOtlpBytes];

    /// <summary>Combines the configuration with the options of the database.</summary>
    /// <exception cref="InvalidOperationException">A setting is invalid, or has no effect in an application.</exception>
    public static EndpointOptions Read(ConfigurationReader reader, TimeSeriesDatabaseOptions database)
    {
        if (OfWebServer.FirstOrDefault(reader.IsSet) is { } setting)
        {
            throw new InvalidOperationException($"{ConfigurationReader.KeyOf(setting)} has no effect in an application. Configure its web server instead.");
        }

        HttpOptions http = HttpOptions.Read(reader);
        return new EndpointOptions
        {
            IsApplication = true,
            DataDirectory = database.DataDirectory,
            Storage = database.Storage,
            Http = reader.IsSet(MemorySettings.MaxTotalRequestBytes) ? http : http with { MaxTotalRequestBytes = TotalRequestBytes(reader) },
            Stream = StreamOptions.Read(reader),
            DashboardsDirectory = DashboardSettings.ReadDirectory(reader),
            Write = WriteOptions.Read(reader, database),
            Query = QueryOptions.Read(reader, database),
        };
    }

    // The default leaves room for a body of a size that the application has allowed, both compressed and decoded.
    private static long TotalRequestBytes(ConfigurationReader reader) =>
        OfBufferedBodies.Where(reader.IsSet).Select(setting => 2 * reader.Get(setting)).Append(MemoryBudget.Guest.RequestBytes).Max();
}
