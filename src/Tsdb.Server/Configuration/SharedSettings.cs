namespace Tsdb.Server.Configuration;

/// <summary>Settings that all servers of a cluster share, so that what they keep, expire and roll up is the same.</summary>
internal static class SharedSettings
{
    /// <summary>All of them.</summary>
    public static IReadOnlyList<Setting> All { get; } =
    [
        Settings.StorageRetention, Settings.StorageRetentionRules, Settings.StorageRollupRules, Settings.StorageRetentionBytes,
        Settings.WriteAddDatabaseLabel, Settings.WriteMaxLineBytes, Settings.WriteMaxLabels, Settings.WriteMaxLabelNameBytes, Settings.WriteMaxLabelValueBytes,
        OtlpSettings.TranslationStrategy, OtlpSettings.PromoteResourceAttributes, OtlpSettings.PromoteAllResourceAttributes,
        OtlpSettings.IgnoreResourceAttributes, OtlpSettings.KeepIdentifyingResourceAttributes, OtlpSettings.ConvertHistogramsToNhcb,
        OtlpSettings.KeepStartTimes, OtlpSettings.PromoteScopeMetadata,
    ];

    /// <summary>Finds one by its key, its option or the end of these: <c>Storage:Retention</c>, <c>storage-retention</c>, <c>retention</c>.</summary>
    /// <exception cref="SettingException">There is none of that name, or each server has its own value.</exception>
    public static Setting Find(string name)
    {
        Setting? known = SettingNames.Find(name) ?? All.FirstOrDefault(setting => SettingNames.Find($"{setting.Key.Split(':')[0]}:{name}") == setting);
        return known is null ? throw new SettingException($"There is no setting {name} that all servers share, but {NamesOf(All)}.")
            : All.Contains(known) ? known
            : throw new SettingException($"{known.Key} is set at each server ({known.Option}). All servers share {NamesOf(All)}.");
    }

    /// <summary>The values of a server's settings, by their keys.</summary>
    public static IEnumerable<(string Key, IReadOnlyList<string> Values)> Of(ServerOptions options) =>
        options.InEffect.Where(entry => All.Contains(entry.Setting)).Select(entry => (entry.Setting.Key, entry.Values));

    /// <summary>Puts what the cluster has decided in the place of a server's own settings. What this version does not know is left out.</summary>
    /// <exception cref="SettingException">A value cannot be.</exception>
    public static ServerOptions Adopt(ServerOptions own, IEnumerable<(string Key, IReadOnlyList<string> Values)> decided)
    {
        var shared = SettingLayer.OfCluster(decided.Where(entry => All.Any(setting => setting.Key == entry.Key)));
        var adopted = ServerOptions.Read([.. own.Layers, shared]);
        return own with
        {
            Write = adopted.Write,
            Storage = adopted.Storage,
            Otlp = own.Otlp with { Translation = adopted.Otlp.Translation },
            InEffect = adopted.InEffect,
        };
    }

    /// <summary>Names each setting that a server was given otherwise than the cluster has decided, and what holds.</summary>
    public static IEnumerable<(Setting Setting, string Own, string Holds)> FindDifferences(ServerOptions own, ServerOptions adopted) =>
        from given in own.InEffect.Zip(adopted.InEffect)
        where own.Layers.Any(layer => layer.TryGet(given.First.Setting.Key, out _)) && !given.First.Values.SequenceEqual(given.Second.Values)
        select (given.First.Setting, string.Join(", ", given.First.Values), string.Join(", ", given.Second.Values));

    private static string NamesOf(IEnumerable<Setting> settings) => string.Join(", ", settings.Select(setting => setting.Key));
}
