# llhttp.cmake -- pins the release of llhttp that libraries.cmake and unix/fetch-llhttp.cmake download.
set(llhttp llhttp-release-v9.3.1)
set(llhttp_urls https://github.com/nodejs/llhttp/archive/refs/tags/release/v9.3.1.tar.gz)
string(CONCAT llhttp_sha512 725332e20aace7215c3cb7a4973e6fe72e6ed80c451c513c4caade0f8e5a276e
  0725733637fe30c6e3312a68fba3dcdad50ab2f17f52d4120dbecef970fa4e70)
