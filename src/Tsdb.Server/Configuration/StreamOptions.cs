namespace Tsdb.Server.Configuration;

/// <summary>Settings of live queries; <see cref="StreamSettings"/> describes them.</summary>
internal sealed record StreamOptions(TimeSpan MinStep, long MaxQueries, long MaxMessageBytes, TimeSpan Heartbeat, TimeSpan SendTimeout)
{
    /// <summary>Takes them from wherever they are given.</summary>
    public static StreamOptions Read(SettingReader reader) => new(
        reader.Get(StreamSettings.MinStep),
        reader.Get(StreamSettings.MaxQueries),
        reader.Get(StreamSettings.MaxMessageBytes),
        reader.Get(StreamSettings.Heartbeat),
        reader.Get(StreamSettings.SendTimeout));
}
