using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Cluster.Placement;
using Tsdb.Model.Errors;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Tests.Configuration;
using Tsdb.Storage.Records;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Clustering;

/// <summary>Which value applies when the data directory and the flags disagree.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class SettingsStoreTests
{
    private const string Retention = "Storage:Retention";
    private const string FilePath = "/data/SETTINGS";

    private static readonly (string, string) Tier = ("Storage:TierUrl", "s3://history");

    private readonly InMemoryFileSystem _disk = new();

    public SettingsStoreTests() => _disk.CreateDirectory("/data");

    private static IEnumerable<TestCaseData> Shortenings() =>
    [
        new(Retention, "1y", "30d"),
        new(Retention, "forever", "30d"),
        new("Storage:RetentionRules", "none", "{env=\"dev\"} 7d"),
        new("Storage:RetentionRules", "{env=\"dev\"} 7d", "{env=\"prod\"} 7d"),
        new("Storage:RollupRules", "{env=\"dev\"} 5m 2y", "{env=\"dev\"} 5m 30d"),
        new("Storage:RollupRules", "{env=\"dev\"} 5m 2y", "{env=\"prod\"} 5m 2y"),
        new("Storage:RollupRules", "none", "{env=\"dev\"} 5m 30d"),
        new("Storage:RetentionBytes", "1TiB", "1GiB"),
        new("Storage:RetentionGrace", "7d", "0s"),
        new("Storage:EnforceRetentionPolicies", "false", "true"),
        new("Storage:EnforceRetentionPolicies", "false", "auto"),
        new("Storage:EnforceRetentionPolicies", "auto", "true"),
        new("Storage:TierGrace", "7d", "10s"),
    ];

    [Test]
    public void Shortenings_CoverEverySettingThatDeletes() =>
        Assert.That(Shortenings().Select(one => one.Arguments[0]).Distinct(), Is.EquivalentTo(SharedSettings.Deleting.Select(setting => setting.Key)));

    [TestCaseSource(nameof(Shortenings))]
    public void FormerMember_StaleFlag_KeepsTheValueOfTheCluster(string key, string kept, string stale)
    {
        Store(Flags(Tier, (key, stale))).Adopt([(key, [kept])]);

        Assert.That(Start(key, Tier, (key, stale)), Is.EqualTo(kept));
        Assert.That(Start(key, Tier, (key, stale)), Is.EqualTo(kept), "a second start");
        Assert.That(Start(key, Tier), Is.EqualTo(kept), "without the flag");
    }

    [TestCaseSource(nameof(Shortenings))]
    public void RestoredServer_StaleFlag_KeepsTheValueOfTheBackup(string key, string kept, string stale)
    {
        Start(key, Tier, (key, kept));
        BackUpAndRestore();

        Assert.That(Start(key, Tier, (key, stale)), Is.EqualTo(kept));
        Assert.That(Start(key, Tier, (key, stale)), Is.EqualTo(kept), "a second start");
        Assert.That(Start(key, Tier, (key, stale), ("Storage:InheritSettings", "false")), Is.EqualTo(stale));
        Assert.That(Start(key, Tier, (key, stale)), Is.EqualTo(stale), "once is enough");
    }

    [TestCaseSource(nameof(Shortenings))]
    public void SingleServer_ChangedFlag_TakesEffect(string key, string before, string after)
    {
        Start(key, Tier, (key, before));

        Assert.That(Start(key, Tier, (key, after)), Is.EqualTo(after));
    }

    [Test]
    public void FormerMember_ChangedFlag_EndsTheInheritance()
    {
        Store(Flags((Retention, "30d"))).Adopt([(Retention, ["1y"])]);

        Assert.That(Start(Retention, (Retention, "90d")), Is.EqualTo("90d"));
        Assert.That(Start(Retention, (Retention, "30d")), Is.EqualTo("30d"));
        Assert.That(Start(Retention), Is.EqualTo("forever"));
    }

    [TestCase(Retention, "1y", "30d", "720h")]
    [TestCase("Storage:RetentionBytes", "1TiB", "1GiB", "1024MiB")]
    public void FormerMember_StaleFlagInAnotherSpelling_IsStillStale(string key, string kept, string stale, string respelled)
    {
        Store(Flags((key, stale))).Adopt([(key, [kept])]);

        Assert.That(Start(key, (key, respelled)), Is.EqualTo(kept));
    }

    [Test]
    public void FormerMember_FlagReloadedWhileAMember_IsStaleToo()
    {
        SettingsStore member = Store(Flags((Retention, "30d")));
        member.Adopt([(Retention, ["1y"])]);

        member.Override(Flags((Retention, "7d")));

        Assert.That(Start(Retention, (Retention, "7d")), Is.EqualTo("1y"));
    }

    [TestCase(false, null, ExpectedResult = "forever")]
    [TestCase(false, "5y", ExpectedResult = "5y")]
    [TestCase(true, null, ExpectedResult = "1y")]
    [TestCase(true, "5y", ExpectedResult = "5y")]
    [TestCase(true, "7d", ExpectedResult = "1y")]
    public string Restored_OneYear_GivesWayToAFlagThatKeepsMore(bool wasMember, string? flag)
    {
        Start(Retention, (Retention, "1y"));
        Store(Flags()).Adopt(wasMember ? [(Retention, ["1y"])] : []);
        BackUpAndRestore();

        return Start(Retention, flag is null ? [] : [(Retention, flag)]);
    }

    [Test]
    public void StorageTier_IsKeptByAFormerMemberButNotByACopy([Values] bool isCopy)
    {
        Store(Flags()).Adopt([(Tier.Item1, [Tier.Item2])]);
        if (isCopy)
        {
            BackUpAndRestore();
        }

        Assert.That(Start(Tier.Item1), Is.EqualTo(isCopy ? "none" : Tier.Item2));
    }

    [Test]
    public void Adopt_OnAFullDisk_IsSavedByARetry()
    {
        var files = new FaultyFileSystem(_disk) { IsFull = true };
        var store = new SettingsStore(Flags(), files, NullLogger<SettingsStore>.Instance);
        store.Adopt([(Retention, ["1y"])]);
        Assert.That(store.Save, Throws.InstanceOf<IOException>());

        files.IsFull = false;
        store.RetrySave();

        Assert.That(Start(Retention), Is.EqualTo("1y"));
    }

    [Test]
    public void File_Version1_IsWrittenAsDocumented()
    {
        Store(Flags((Retention, "30d"))).Adopt([(Retention, ["1y"]), ("Access:Tokens", ["secret"])]);

        Assert.That(System.Text.Encoding.UTF8.GetString(_disk.ReadAllBytes(FilePath)), Is.EqualTo(FormatDocument.Fenced("```json SETTINGS\n")));
    }

    [TestCase("auto", "Storage:EnforceRetentionPolicies=false Storage:EnforceRetentionPolicies:Off=")]
    [TestCase("true", "Storage:EnforceRetentionPolicies=true Storage:EnforceRetentionPolicies:Off=")]
    [TestCase("false", "Storage:EnforceRetentionPolicies=false Storage:EnforceRetentionPolicies:Off=true")]
    public void EnforceRetentionPolicies_InTheShardMap_HasAFormThatThePreviousReleaseReads(string value, string expected)
    {
        ClusterSetting[] stored = SettingPairs.ToSettings([("Storage:EnforceRetentionPolicies", [value])]);

        Assert.That(string.Join(' ', stored.Select(setting => $"{setting.Name}={string.Concat(setting.Values)}")), Is.EqualTo(expected));
        Assert.That(SettingPairs.Of(stored).Single().Values, Is.EqualTo(new[] { value }));
    }

    [Test]
    public void File_NewerVersion_IsRejected()
    {
        _disk.WriteAllBytes(FilePath, ChecksummedJson.Encode(json => json.WriteNumber("version", 2)));

        Assert.That(() => Start(Retention), Throws.TypeOf<DataFolderException>());
    }

    private static ServerOptions Flags(params (string, string)[] flags) => SettingTests.Read([("DataDirectory", "/data"), .. flags]);

    private SettingsStore Store(ServerOptions options) => new(options, _disk, NullLogger<SettingsStore>.Instance);

    private void BackUpAndRestore() => _disk.WriteAllBytes(FilePath, SettingsFile.ToCopy(_disk.ReadAllBytes(FilePath), FilePath));

    // Returns the value in effect.
    private string Start(string key, params (string, string)[] flags)
    {
        ServerOptions own = Flags(flags);
        SettingsStore store = Store(own);
        ServerOptions effective = store.Resolve(own);
        store.Save();
        return effective.InEffect.Single(entry => entry.Setting.Key == key).Values.Single();
    }
}
