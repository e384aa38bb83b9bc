using System.Net;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.SecurityToken;
using Tsdb.Model.Objects;

namespace Tsdb.ObjectStorage;

/// <summary>Classifies and describes the exceptions of the SDK.</summary>
internal static class S3Failures
{
    /// <summary>Returns true for a failure of the service, the network or the credentials.</summary>
    public static bool IsExpected(Exception failure) => failure is AmazonClientException or AmazonServiceException or HttpRequestException or IOException
        or TimeoutException or OperationCanceledException { InnerException: TimeoutException }
        or InvalidOperationException or InvalidDataException or ProcessAWSCredentialException or UnauthorizedAccessException; // these: an unusable profile

    /// <summary>Returns true if the request may succeed when it is signed again, with current credentials and the service's time.</summary>
    public static bool IsAboutSignature(AmazonS3Exception failure) => failure.StatusCode == HttpStatusCode.Unauthorized
        || failure.ErrorCode is "InvalidAccessKeyId" or "SignatureDoesNotMatch" or "ExpiredToken" or "InvalidToken" or "InvalidTokenId"
            or "TokenRefreshRequired" or "InvalidSecurity" or "AccessDenied" or "RequestTimeTooSkewed";

    /// <summary>Returns the error for a failure, with its cause and remedy.</summary>
    /// <param name="what">What could not be done.</param>
    /// <param name="failure">The SDK's exception.</param>
    /// <param name="options">Supplies the wording of remedies.</param>
    public static ObjectStoreException Describe(string what, Exception failure, S3Options options)
    {
        Exception cause = CauseOf(failure);
        return new ObjectStoreException($"{what}: {FirstSentenceOf(cause.Message)}. {HintFor(cause, options)}", failure)
        {
            IsMissing = cause is AmazonServiceException { ErrorCode: "NoSuchKey" },
            IsRefused = cause is AmazonS3Exception service && (service.ErrorCode is "InvalidObjectState" or "AccessDenied" || IsAboutKey(service)),
        };
    }

    private static bool IsAboutKey(AmazonServiceException failure) => failure.ErrorCode?.StartsWith("KMS.", StringComparison.Ordinal) == true;

    // A wrapper around a timeout or an assume-role failure has a generic message; the inner exception has the cause.
    private static Exception CauseOf(Exception failure)
    {
        for (Exception? cause = failure; cause is not null; cause = cause.InnerException)
        {
            if (cause is TimeoutException or AmazonSecurityTokenServiceException)
            {
                return cause;
            }
        }

        return failure;
    }

    // Later sentences may fill pages: the client lists every place where it looked for credentials.
    private static string FirstSentenceOf(string message) => message.Split('\n')[0].Split(". ")[0].Trim().TrimEnd('.');

    private static string HintFor(Exception failure, S3Options options) => failure switch
    {
        AmazonSecurityTokenServiceException => "Check the role's ARN and trust policy, and the source credentials or web-identity token.",
        InvalidOperationException or InvalidDataException or ProcessAWSCredentialException or FileNotFoundException =>
            "Check the credentials of the profile or environment. For SSO or MFA, use a profile with "
            + "credential_process = aws configure export-credentials --profile NAME.",
        AmazonServiceException { ErrorCode: "NoSuchBucket" } => "Create the bucket, or correct its name.",
        AmazonServiceException { ErrorCode: "NoSuchKey" } => "The object is missing.",
        AmazonServiceException { ErrorCode: "InvalidObjectState" } => "The object is archived: restore it, and remove the bucket's lifecycle rule.",
        AmazonServiceException { ErrorCode: "InvalidAccessKeyId" or "SignatureDoesNotMatch" or "ExpiredToken" or "InvalidToken" } =>
            "Check AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN, or the profile.",
        AmazonServiceException { ErrorCode: "RequestTimeTooSkewed" } => "Correct the system clock.",
        AmazonServiceException { ErrorCode: "PermanentRedirect" or "AuthorizationHeaderMalformed" or "IllegalLocationConstraintException" } =>
            $"Specify the bucket's region with {options.OptionPrefix}region.",
        AmazonServiceException { ErrorCode: "InvalidStorageClass" } => $"Choose a class of this provider with {options.OptionPrefix}storage-class.",
        AmazonServiceException { ErrorCode: { } code } when code.Contains("Quota", StringComparison.Ordinal) => "Raise the bucket's quota, or free up space.",
        AmazonServiceException service when IsAboutKey(service) => "The KMS key must be enabled, and the credentials need kms:GenerateDataKey and kms:Decrypt.",
        AmazonServiceException { StatusCode: HttpStatusCode.Forbidden } =>
            "The credentials need s3:ListBucket on the bucket and s3:GetObject, s3:PutObject and s3:DeleteObject on its objects.",
        AmazonServiceException { StatusCode: not 0 } => $"If the failure is temporary, {options.RetryAdvice}.",
        AmazonClientException { InnerException: null } => "Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or specify a profile.",
        _ => $"Check the network and the {options.OptionPrefix}endpoint address, then {options.RetryAdvice}.",
    };
}
