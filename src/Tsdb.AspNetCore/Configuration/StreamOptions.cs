using Tsdb.Embedded.Configuration;

namespace Tsdb.AspNetCore.Configuration;

/// <summary>Settings of live queries; <see cref="StreamSettings"/> describes them.</summary>
internal sealed record StreamOptions(TimeSpan MinStep, long MaxQueries, long MaxMessageBytes, TimeSpan Heartbeat, TimeSpan SendTimeout)
{
    public static StreamOptions Read(ISettingReader reader) => new(
        reader.Get(StreamSettings.MinStep),
        reader.Get(StreamSettings.MaxQueries),
        reader.Get(StreamSettings.MaxMessageBytes),
        reader.Get(StreamSettings.Heartbeat),
        reader.Get(StreamSettings.SendTimeout));
}
