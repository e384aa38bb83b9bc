namespace Tsdb.Server.Configuration;

/// <summary>Settings of the Pushgateway API; <see cref="PushSettings"/> describes them.</summary>
internal sealed record PushOptions(TimeSpan Interval, long MaxBytes)
{
    private const int TenantDivisor = 4;

    /// <summary>Reads the settings.</summary>
    public static PushOptions Read(SettingReader reader) => new(reader.Get(PushSettings.Interval), reader.Get(PushSettings.MaxBytes));

    /// <summary>The share of <see cref="MaxBytes"/> that the groups of one tenant may use.</summary>
    public long MaxBytesOf(string tenant) => tenant == Model.Placement.TenantId.DefaultName ? MaxBytes : MaxBytes / TenantDivisor;
}
