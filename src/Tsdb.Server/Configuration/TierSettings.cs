using Tsdb.Embedded.Configuration;
using Tsdb.Model.Objects;
using Tsdb.ObjectStorage;
using Tsdb.Storage.Files;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Server.Configuration;

/// <summary>The <see cref="Settings"/> of the storage tier.</summary>
internal static class TierSettings
{
    /// <summary>The value of a setting that is not set.</summary>
    public const string None = "none";

    private const string OptionPrefix = "--storage-tier-";
    private const long MaxReservedBytes = 10L << 30;

    public static Setting<string?> Url { get; } = Optional(
        "Storage:TierUrl", "URL", "s3://bucket/prefix, or the absolute path of a directory",
        "Object storage for old blocks. Credentials come from the environment, a profile or the instance role, as for `tsdb backup`.",
        text => Path.IsPathFullyQualified(text) || (text.StartsWith("s3://", StringComparison.OrdinalIgnoreCase) && text[5..] is [not '/', ..]));

    public static Setting<TimeSpan?> After { get; } = SettingTypes.DurationOrForever(
        "Storage:TierAfter", TimeSpan.FromHours(1),
        "Age from which samples are tiered. Blocks that are no longer due are downloaded while the disk has room, so `forever` empties the tier.") with
    {
        Default = TierOptions.DefaultAfter,
        DefaultText = "30d",
    };

    public static Setting<string?> Endpoint { get; } = Optional(
        "Storage:TierEndpoint", "URL", "an http or https URL without credentials",
        "S3 endpoint of a provider other than AWS. Without it `AWS_ENDPOINT_URL_S3`, `AWS_ENDPOINT_URL` or the profile applies.",
        text => Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url is { Scheme: "http" or "https", UserInfo: "" });

    public static Setting<string?> Region { get; } = Optional(
        "Storage:TierRegion", "NAME", "a region such as eu-central-1", "Region of the bucket. Without it `AWS_REGION`, the profile or us-east-1 applies.",
        text => text.Length > 0 && !text.Any(char.IsWhiteSpace));

    public static Setting<string?> Addressing { get; } = Optional(
        "Storage:TierAddressing", "STYLE", BucketOptions.AddressingRange,
        "Whether requests name the bucket in the path or in the host name. Without it, `path` applies if there is an endpoint.", BucketOptions.IsAddressing);

    public static Setting<string?> StorageClass { get; } = Optional(
        "Storage:TierStorageClass", "CLASS", BucketOptions.StorageClassRange,
        "S3 storage class of newly uploaded blocks. Without it the bucket's default applies.", BucketOptions.IsStorageClass);

    public static Setting<string?> Sse { get; } = Optional(
        "Storage:TierSse", "METHOD", BucketOptions.SseRange,
        "Server-side encryption of new objects. Without it the bucket's default applies.", BucketOptions.IsSse);

    public static Setting<string?> SseKmsKeyId { get; } = Optional(
        "Storage:TierSseKmsKeyId", "KEY", BucketOptions.KeyIdRange,
        "KMS key for `Storage:TierSse`. Without it the provider's default key applies.", BucketOptions.IsName);

    public static Setting<long> CacheBytes { get; } = SettingTypes.Size(
        "Storage:TierCacheBytes", TierOptions.DefaultCacheBytes, 16L << 20, 1L << 40,
        "Disk cache for tiered samples. It is in the data directory, and takes 2 MiB of memory for each GiB in use.");

    public static Setting<TimeSpan> Grace { get; } = SettingTypes.Duration(
        "Storage:TierGrace", TierOptions.DefaultGrace, TimeSpan.FromSeconds(10), TimeSpan.FromDays(3650),
        "How long a block that is no longer needed stays in the tier.");

    /// <summary>All settings of the tier, in <c>--help</c> order.</summary>
    public static IReadOnlyList<Setting> All { get; } = [Url, After, Endpoint, Region, Addressing, StorageClass, Sse, SseKmsKeyId, CacheBytes, Grace];

    /// <summary>Reads the settings; null without a URL.</summary>
    /// <exception cref="SettingException">The tier is in the data directory, or the settings contradict each other.</exception>
    public static TierOptions? Read(SettingReader reader)
    {
        // Validated even without a URL: a cluster that has committed an invalid value would not start once it has one.
        (TimeSpan? after, TimeSpan grace, long cacheBytes) = (reader.Get(After), reader.Get(Grace), reader.Get(CacheBytes));
        (string? endpoint, string? region) = (reader.Get(Endpoint), reader.Get(Region));
        var bucket = new BucketOptions(reader.Get(Addressing), reader.Get(StorageClass), reader.Get(Sse), reader.Get(SseKmsKeyId));
        if (reader.Get(Url) is not { } url)
        {
            return null;
        }

        string directory = Path.TrimEndingDirectorySeparator(Path.GetFullPath(reader.Get(StorageSettings.DataDirectory)));
        if (Path.IsPathFullyQualified(url) && $"{Path.GetFullPath(url)}{Path.DirectorySeparatorChar}"
            .StartsWith($"{directory}{Path.DirectorySeparatorChar}", StringComparison.Ordinal))
        {
            throw new SettingException($"{Url.Key} ({Url.Option}) is {url}, which is in the data directory. Choose a location on another disk.");
        }

        if (bucket.FindError(OptionPrefix) is { } error)
        {
            throw new SettingException(error);
        }

        return new TierOptions(new TierAddress(url, endpoint, region, bucket), Open)
        {
            After = after,
            Grace = grace,
            CacheBytes = cacheBytes,
            HasRoomFor = bytes => HasRoom(directory, bytes),
            Owner = $"{Environment.MachineName}:{directory}",
        };
    }

    // Tsdb.ObjectStorage is loaded when this is first called. Few retries, because a query must fail soon, and background work is repeated anyway.
    private static IObjectStore Open(TierAddress address) => ObjectStores.Open(
        address.Url,
        new S3Options
        {
            Endpoint = address.Endpoint is { } endpoint ? new Uri(endpoint) : null,
            Region = address.Region,
            Bucket = address.Bucket,
            IdleTimeout = TimeSpan.FromSeconds(10),
            Retries = 2,
            OptionPrefix = OptionPrefix,
            RetryAdvice = "try again",
        },
        PhysicalFileSystem.Instance);

    // A tenth of the disk stays free for the WAL and for compaction.
    private static bool HasRoom(string directory, long bytes)
    {
        try
        {
            var drive = new DriveInfo(directory);
            return drive.AvailableFreeSpace - bytes >= Math.Min(drive.TotalSize / 10, MaxReservedBytes);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return true; // a network share is not a drive
        }
    }

    private static Setting<string?> Optional(string key, string valueName, string range, string description, Predicate<string> isValid) =>
        new(key, valueName, $"{range}, or {None}", None, description)
        {
            Default = null,
            Parse = (string text, out string? value) => (value = text == None ? null : text) is null || isValid(text),
        };
}
